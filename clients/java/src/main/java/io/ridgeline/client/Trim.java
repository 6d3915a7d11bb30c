package io.ridgeline.client;

import io.ridgeline.api.forms.Ids;
import java.util.concurrent.CompletableFuture;

/// Deletes the oldest events of a stream for good. Needs the role `trimmer`.
///
/// ```java
/// client.trim("sensor-7").keepLast(1_000).send();
/// ```
///
/// Reads, subscriptions and queries then omit these events, even for subscribers that have not
/// received them yet. A [Group] that exists and has not reached them still gets them. The versions
/// of the stream continue, and the ids of the events stay taken. Each replica frees the space once
/// no group needs the events.
///
/// It is safe to send the same object again: it takes effect once. Not thread-safe.
public final class Trim {
    private final Append request;
    private final io.ridgeline.api.v1.Trim.Builder message = io.ridgeline.api.v1.Trim.newBuilder();

    Trim(Append request, String stream) {
        this.request = request;
        message.setStream(stream).setId(Ids.encode(EventIds.next()));
    }

    /// Sets the partition key of the stream, which is the stream's name by default.
    public Trim partitionKey(String key) {
        request.partitionKey(key);
        return this;
    }

    /// Deletes the events up to a version.
    ///
    /// @param version inclusive, from 0. Beyond the end, it means all events that exist when the
    ///   trim takes effect
    public Trim upTo(long version) {
        message.setUpToVersion(requireNotNegative(version));
        return this;
    }

    /// Deletes all but the newest events.
    ///
    /// @param count the number of events to keep, from 0
    public Trim keepLast(long count) {
        message.setKeepLast(requireNotNegative(count));
        return this;
    }

    /// Deletes all events, and closes the stream for good: later appends and trims fail with
    /// [ErrorCode#STREAM_DELETED]. The stream need not have events.
    public Trim tombstone() {
        message.setTombstone(io.ridgeline.api.v1.Trim.Tombstone.getDefaultInstance());
        return this;
    }

    /// Frees the space within seconds, without waiting for consumer groups. A group that has not
    /// handled the events by then has a [gap][GroupStatus#gap]. This also frees the events of
    /// earlier trims, even after a tombstone.
    public Trim force() {
        message.setForce(true);
        return this;
    }

    /// Sets a condition on the stream. If it does not hold, the trim fails with a
    /// [VersionConflictException]. By default, there is none.
    public Trim expect(Expect expect) {
        request.expect(expect);
        return this;
    }

    private static long requireNotNegative(long number) {
        if (number < 0) {
            throw new IllegalArgumentException(number + " is below 0");
        }
        return number;
    }

    /// Sends the trim and waits until it is on stable storage. If it fails with an
    /// [IndeterminateException], send the same object again. See [Append#send] for the other
    /// exceptions.
    ///
    /// @return the position of the trim, which other clients can pass to [Read#atLeast]
    /// @throws IllegalStateException without [#upTo], [#keepLast] or [#tombstone]
    public Position send() {
        return request().send().position();
    }

    /// Sends the trim without blocking. If too many appends are in flight, it fails at once with
    /// [ErrorCode#OVERLOADED].
    ///
    /// @return a future for the position of the trim. It completes on the client's own thread, so
    ///   dependent actions must not block; it fails with a [RidgelineException]
    public CompletableFuture<Position> sendAsync() {
        return request().sendAsync().thenApply(AppendResult::position);
    }

    private Append request() {
        if (!message.hasUpToVersion() && !message.hasKeepLast() && !message.hasTombstone()) {
            throw new IllegalStateException("a trim needs upTo(), keepLast() or tombstone()");
        }
        return request.trim(message.build());
    }
}
