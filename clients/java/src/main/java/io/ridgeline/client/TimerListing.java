package io.ridgeline.client;

import io.ridgeline.api.v1.ListTimersRequest;
import io.ridgeline.api.v1.ListTimersResponse;
import io.ridgeline.api.v1.OrderStart;
import io.ridgeline.client.internal.OrderedPlace;
import io.ridgeline.client.internal.Utf8;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/// A selection of pending timers, from [Timers#list]. Immutable and thread-safe.
///
/// The timers come in no particular order. One that is set again during the listing can be missing
/// or occur twice, unless the listing is [at an ordinal][#atOrdinal].
public final class TimerListing {
    private final Function<ListTimersRequest, ListTimersResponse> anyNode;
    private final ListTimersRequest request;

    /// A page of pending timers.
    ///
    /// @param timers can be fewer than requested, or none, even if more pages follow
    /// @param nextPageToken the token for the next page; empty on the last one
    public record Page(List<PendingTimer> timers, String nextPageToken) {
        /// Creates a page with an unmodifiable copy of the list.
        public Page {
            timers = List.copyOf(timers);
        }
    }

    TimerListing(
            Function<ListTimersRequest, ListTimersResponse> anyNode, ListTimersRequest request) {
        this.anyNode = anyNode;
        this.request = request;
    }

    /// {@return a copy that lists only the timers of one stream}
    ///
    /// @param partitionKey the partition key of the stream; empty if it is the stream's name
    /// @throws IllegalArgumentException if the stream is empty
    public TimerListing ofStream(String stream, String partitionKey) {
        if (stream.isEmpty()) {
            throw new IllegalArgumentException("the name of the stream is empty");
        }
        return with(
                request.toBuilder()
                        .setStream(Utf8.checked(stream))
                        .setPartitionKey(Utf8.checked(partitionKey)));
    }

    /// {@return a copy that lists only the timers whose due time has passed}
    public TimerListing onlyDue() {
        return with(request.toBuilder().setOnlyDue(true));
    }

    /// {@return a copy that lists the timers that were pending just after the event with an
    /// [ordinal][RecordedEvent#ordinal]} Use it to export timers together with the events up to
    /// that ordinal: each timer is then either listed or has fired. Timers that were erased or
    /// deleted since are left out.
    public TimerListing atOrdinal(long ordinal) {
        return with(request.toBuilder().clearAtCheckpoint().setAtOrdinal(ordinal));
    }

    /// {@return a copy that lists the timers that were pending at the
    /// [checkpoint][EventIterator#checkpoint] of a forward read} At the end of the read, this
    /// differs from [#atOrdinal] with the last event: it also takes into account the timers that
    /// were set or cancelled after that event.
    ///
    /// @throws IllegalArgumentException if the text is not a checkpoint
    public TimerListing atCheckpoint(String checkpoint) {
        OrderStart place = OrderedPlace.atCheckpoint(checkpoint, false);
        return place.hasOrdinal()
                ? atOrdinal(place.getOrdinal())
                : with(
                        request.toBuilder()
                                .clearAtOrdinal()
                                .setAtCheckpoint(place.getOpaqueCheckpoint()));
    }

    private TimerListing with(ListTimersRequest.Builder changed) {
        return new TimerListing(anyNode, changed.build());
    }

    /// {@return a stream of the selected timers} This call fetches the first page, and the stream
    /// fetches the others as it is consumed. Both block, and throw [RidgelineException].
    public Stream<PendingTimer> stream() {
        return Stream.iterate(
                        page("", 0),
                        page -> !page.timers().isEmpty() || !page.nextPageToken().isEmpty(),
                        page ->
                                page.nextPageToken().isEmpty()
                                        ? new Page(List.of(), "")
                                        : page(page.nextPageToken(), 0))
                .flatMap(page -> page.timers().stream());
    }

    /// {@return one page of the selected timers} Blocks, and throws [RidgelineException].
    ///
    /// @param token empty for the first page
    /// @param limit the maximum number of timers in the page, up to 1,000; 0 for 1,000
    public Page page(String token, int limit) {
        ListTimersResponse page =
                anyNode.apply(request.toBuilder().setPageToken(token).setLimit(limit).build());
        return new Page(
                page.getTimersList().stream().map(PendingTimer::of).toList(),
                page.getNextPageToken());
    }
}
