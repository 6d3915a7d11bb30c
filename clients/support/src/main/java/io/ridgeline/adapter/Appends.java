package io.ridgeline.adapter;

import io.ridgeline.client.Append;
import io.ridgeline.client.AppendResult;
import io.ridgeline.client.IndeterminateException;
import io.ridgeline.client.QueryConflictException;
import io.ridgeline.client.RidgelineException;
import io.ridgeline.client.VersionConflictException;

/// Sends appends until their outcome is known. Frameworks take any failure for "not written", and
/// would repeat the command with new event ids.
public final class Appends {
    private static final int ATTEMPTS_MAX = 3;

    private Appends() {}

    /// Like [Append#send], but repeats an indeterminate append with the same event ids.
    ///
    /// @throws IndeterminateException if the outcome is still unknown after three attempts
    public static AppendResult send(Append append) {
        try {
            return append.send();
        } catch (IndeterminateException unknown) {
            for (int attempt = 2;
                    attempt <= ATTEMPTS_MAX && !Thread.currentThread().isInterrupted();
                    attempt++) {
                try {
                    return append.send();
                } catch (RidgelineException e) {
                    if (isConflict(e)) {
                        throw e;
                    }
                    unknown.addSuppressed(e);
                }
            }
            throw unknown;
        }
    }

    /// The server recognizes a repetition before it checks conditions, so a conflict proves that
    /// the first attempt had no effect. A refusal does not.
    private static boolean isConflict(RidgelineException failure) {
        return failure instanceof VersionConflictException
                || failure instanceof QueryConflictException;
    }
}
