package io.ridgeline.runtime.shard;

/// Decides whether a calling thread may run an input itself instead of waking the shard's thread
/// (decision 1).
///
/// That pays off while small inputs arrive one at a time. Under load it would be harmful, since
/// batches form only while the shard's thread is busy and inputs queue up.
///
/// Belongs to the thread that holds the shard.
final class InlineExecutionPolicy {
    /// The number of consecutive turns with a single small input that turn inline execution on.
    private static final int SINGLE_TURNS_MIN = 4;

    /// A larger message of a peer carries more than one append, or a large one.
    private static final int MESSAGE_BYTES_MAX = 2_048;

    /// With a slower disk nothing runs inline, because the calling thread serves other connections.
    private static final long SYNC_NANOS_MAX = 1_000_000;

    private int singleTurns;

    private long syncNanos;

    /// Notes that a turn has written.
    ///
    /// @param appends the number of client appends in the turn
    /// @param bytes the size of all inputs of the turn
    void onWrote(int appends, int bytes) {
        singleTurns = isSmall(appends, bytes) ? singleTurns + 1 : 0;
    }

    /// Notes the duration of a sync.
    void onSynced(long nanos) {
        syncNanos = nanos;
    }

    /// Small is one append, or a short message of a peer.
    private static boolean isSmall(int appends, int bytes) {
        return appends == 1 || (appends == 0 && bytes <= MESSAGE_BYTES_MAX);
    }

    /// {@return whether the calling thread may run an input}
    boolean admits(ShardInput input) {
        if (input.isReadOnly()) {
            return true;
        }
        return isSmall(input.appends(), input.bytes())
                && singleTurns >= SINGLE_TURNS_MIN
                && syncNanos <= SYNC_NANOS_MAX;
    }
}
