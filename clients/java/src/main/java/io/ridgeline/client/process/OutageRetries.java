package io.ridgeline.client.process;

import io.ridgeline.api.forms.ErrorKinds;
import io.ridgeline.client.ErrorCode;
import io.ridgeline.client.RidgelineException;
import io.ridgeline.client.internal.Loggers;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// Repeats a step for as long as the cluster cannot serve it. A group would count each failure
/// against the event, so a long outage would park healthy instances, and stop the router.
final class OutageRetries {
    private static final System.Logger LOG = Loggers.PROCESSES;
    private static final long PAUSE_MILLIS = 500;

    private final String subject;
    private final CountDownLatch stopped = new CountDownLatch(1);

    OutageRetries(String subject) {
        this.subject = subject;
    }

    /// @param step safe to repeat
    void run(Runnable step) throws InterruptedException {
        for (boolean isFirst = true; ; isFirst = false) {
            try {
                step.run();
                return;
            } catch (RidgelineException e) {
                if (!isOutage(e) || stopped.await(PAUSE_MILLIS, TimeUnit.MILLISECONDS)) {
                    throw e;
                } else if (isFirst) {
                    LOG.log(
                            System.Logger.Level.WARNING,
                            subject + " waits for the cluster: " + e.getMessage());
                }
            }
        }
    }

    static boolean isOutage(RidgelineException failure) {
        return ErrorKinds.isTemporary(failure.code().name())
                || failure.code() == ErrorCode.STORAGE_FULL;
    }

    /// Lets each step fail at its next error.
    void stop() {
        stopped.countDown();
    }
}
