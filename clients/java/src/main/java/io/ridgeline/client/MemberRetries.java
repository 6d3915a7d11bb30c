package io.ridgeline.client;

import io.ridgeline.api.v1.ConsumeRequest;
import io.ridgeline.client.internal.NeverParks;

/// The pauses that a member asks for after a failure, and whether it ever lets the group park.
///
/// @param firstMillis 0 for the backoff of the group
record MemberRetries(long firstMillis, long longestMillis, boolean isEndless) {
    static final MemberRetries OF_GROUP = new MemberRetries(0, 0, false);

    /// Adds a failure to an answer.
    ///
    /// @param attempt from 1
    /// @return the failure as the application has raised it
    Throwable report(Throwable thrown, int attempt, ConsumeRequest.Ack.Builder ack) {
        Throwable failure = thrown;
        long millis = Math.min(firstMillis << Math.min(attempt - 1, 30), longestMillis);
        if (thrown instanceof GroupHandler.RetryAfterException later) {
            failure = later.failure();
            millis = later.pause().toMillis();
        }
        ack.setError(describe(failure))
                .setPauseMillis((int) millis)
                .setNeverPark(isEndless || failure instanceof NeverParks);
        return failure;
    }

    /// The node keeps only the beginning, but would refuse a huge message.
    private static String describe(Throwable failure) {
        Throwable root = failure;
        for (int depth = 0; depth < 10 && root.getCause() != null; depth++) {
            root = root.getCause();
        }
        String text =
                failure.toString().contains(root.toString())
                        ? failure.toString()
                        : failure + ", caused by " + root;
        return text.substring(0, Math.min(text.length(), 2_000));
    }
}
