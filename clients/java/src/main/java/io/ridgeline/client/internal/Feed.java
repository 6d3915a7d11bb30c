package io.ridgeline.client.internal;

import com.google.protobuf.Message;
import io.ridgeline.client.ErrorCode;
import io.ridgeline.client.Outcome;
import io.ridgeline.client.Position;
import org.jspecify.annotations.Nullable;

/// The messages of a read or subscription. Resumes by itself after a lost connection, and queues a
/// limited number of messages.
///
/// For one thread, except for [#close].
public interface Feed extends AutoCloseable {
    /// Waits for the next message.
    ///
    /// @return the message; null at the end, or after the feed was closed
    /// @throws FailureException if retrying cannot help
    byte @Nullable [] next();

    /// Continues at another node, if there is one.
    void changeNode();

    @Override
    void close();

    /// Creates the requests of a feed.
    @FunctionalInterface
    interface Request {
        /// {@return a request for the messages that the reader has not taken yet}
        Message next();

        /// {@return the position up to which a subscriber has handled its events} Any thread may
        /// call it.
        default Position handled() {
            return Position.START;
        }

        /// {@return whether the coordinator of a stream or key can answer sooner than other nodes}
        default boolean prefersCoordinator() {
            return false;
        }

        /// Reacts to a refusal that retrying cannot help.
        ///
        /// @return whether the next request will be different, and may succeed
        default boolean isMended(Failure failure) {
            return false;
        }
    }

    /// Discards all messages up to the end.
    default void drain() {
        byte[] message;
        do {
            message = next();
        } while (message != null);
    }

    /// {@return the exception for a feed that was closed or interrupted}
    static FailureException cancelled(String message) {
        return new FailureException(
                Failure.of(ErrorCode.CANCELLED, Outcome.NOTHING_HAPPENED, message));
    }
}
