package io.ridgeline.client;

import io.ridgeline.api.v1.AppendAcrossRequest;
import io.ridgeline.api.v1.AppendAcrossResponse;
import io.ridgeline.api.v1.AppendRequest;
import io.ridgeline.api.v1.EventStoreGrpc;
import io.ridgeline.client.internal.FeedFactory;
import io.ridgeline.client.internal.NodeSelector;
import io.ridgeline.client.internal.OrdinalLayout;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// A transaction over several partition keys: either all of its parts take effect, or none, and all
/// their conditions hold at one moment.
///
/// ```java
/// client.appendAcross(
///         client.append("account-ann").expect(Expect.version(7)).event("Debited", "5"),
///         client.append("account-bob").event("Credited", "5")).send();
/// ```
///
/// It takes several times as long as an ordinary append, and locks its keys meanwhile. It is safe
/// to send the same object again: it takes effect once. A part with timers must also have an event.
/// Thread-safe.
public final class AppendAcross {
    private final FeedFactory feeds;
    private final List<Append> parts;
    private final AppendAcrossRequest request;
    private final AtomicLong afterOrdinal = new AtomicLong();

    /// The result of a transaction that took effect.
    ///
    /// @param parts the results of the parts with events, in their order
    /// @param position the position that other clients can pass to [Read#atLeast] to see all parts
    public record Result(List<AppendResult> parts, Position position) {
        /// Creates a result with an unmodifiable copy of the list.
        public Result {
            parts = List.copyOf(parts);
        }

        /// {@return the highest [AppendResult#lastOrdinal] of the parts} Each part has its own
        /// commit time.
        public long lastOrdinal() {
            return parts.stream().mapToLong(AppendResult::lastOrdinal).max().orElse(0);
        }
    }

    AppendAcross(FeedFactory feeds, List<Append> parts) {
        for (Append part : parts) {
            if (part.hasOnlyTimers()) {
                throw new IllegalArgumentException(
                        "the part for key %s has only timers; in a transaction over several keys, they need an event beside them"
                                .formatted(part.partitionKey()));
            }
        }
        this.feeds = feeds;
        this.parts = List.copyOf(parts);
        this.request =
                AppendAcrossRequest.newBuilder()
                        .addAllParts(parts.stream().map(Append::toPart).toList())
                        .build();
    }

    /// Places the events of all parts after a given event in the [cluster order][Read#ordered()],
    /// such as one that another client has written or read. See [Append#after] for the valid
    /// ordinals.
    ///
    /// @throws IllegalArgumentException if the ordinal is negative
    public AppendAcross after(long ordinal) {
        afterOrdinal.accumulateAndGet(OrdinalLayout.checked(ordinal), Math::max);
        return this;
    }

    /// Sends the transaction and waits until all parts are on stable storage.
    ///
    /// @throws VersionConflictException if a stream does not have the expected version
    /// @throws QueryConflictException if an event matches a query
    /// @throws IndeterminateException if the outcome is unknown: send the same object again
    /// @throws RidgelineException if it failed for another reason
    public Result send() {
        return RidgelineException.await(sendAsync(), Append.INTERRUPTED);
    }

    /// Sends the transaction without blocking.
    ///
    /// @return completes on the client's own thread, so dependent actions must not block; fails
    ///   with a [RidgelineException]
    public CompletableFuture<Result> sendAsync() {
        long sentNanos = System.nanoTime();
        return feeds.unaryCalls()
                .command(
                        EventStoreGrpc.getAppendAcrossMethod(),
                        requestAfterCauses(),
                        NodeSelector.forWrite(
                                feeds.nodes(),
                                feeds.refresher()::refreshIfDue,
                                parts.isEmpty() ? "" : parts.get(0).partitionKey()))
                .handle((response, failed) -> {
                    if (failed == null) {
                        report(sentNanos, null);
                        return result(response);
                    }
                    RidgelineException reason = RidgelineException.translate(failed);
                    report(sentNanos, reason.code());
                    feeds.session().noteConflict(reason.failure());
                    throw reason;
                });
    }

    private void report(long sentNanos, @Nullable ErrorCode failure) {
        int events = request.getPartsList().stream().mapToInt(AppendRequest::getEventsCount).sum();
        feeds.options().observers().onAppend(events, System.nanoTime() - sentNanos, failure);
    }

    /// A cause of one part is a cause of all.
    private AppendAcrossRequest requestAfterCauses() {
        long after =
                request.getPartsList().stream()
                        .mapToLong(AppendRequest::getAfterOrdinal)
                        .reduce(Math.max(afterOrdinal.get(), feeds.session().ordinal()), Math::max);
        AppendAcrossRequest.Builder caused = request.toBuilder();
        caused.getPartsBuilderList().forEach(part -> part.setAfterOrdinal(after));
        return caused.build();
    }

    private Result result(AppendAcrossResponse response) {
        feeds.session().noteOrdinal(response.getLastOrdinal());
        response.getPosition().getPartitionsList().forEach(feeds.session()::note);
        List<AppendResult> results = new ArrayList<>();
        for (int i = 0; i < response.getPartsCount(); i++) {
            byte[] part = response.getParts(i).toByteArray();
            if (part.length > 0) {
                results.add(parts.get(i).resultOf(part, 0, part.length));
            }
        }
        return new Result(results, Position.of(response.getPosition()));
    }
}
