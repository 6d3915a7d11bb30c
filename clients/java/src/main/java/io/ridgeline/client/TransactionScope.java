package io.ridgeline.client;

/// Knows whether a thread is inside the body of a transaction.
final class TransactionScope {
    private static final ThreadLocal<Boolean> IS_RUNNING = ThreadLocal.withInitial(() -> false);

    private TransactionScope() {}

    static void setRunning(boolean isRunning) {
        IS_RUNNING.set(isRunning);
    }

    static boolean isRunning() {
        return IS_RUNNING.get();
    }

    static void requireNone() {
        if (isRunning()) {
            throw new IllegalStateException(
                    "a command inside a transaction would commit by itself, and again at each attempt; call execute on the transaction instead");
        }
    }
}
