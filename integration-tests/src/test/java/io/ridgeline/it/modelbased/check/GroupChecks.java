package io.ridgeline.it.modelbased.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.client.GroupStatus;
import io.ridgeline.client.Position;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import io.ridgeline.it.modelbased.expected.Event;
import io.ridgeline.it.modelbased.expected.GroupProgress;
import io.ridgeline.it.modelbased.expected.ShownEvent;
import io.ridgeline.it.modelbased.expected.StreamId;
import io.ridgeline.it.modelbased.front.Front;
import io.ridgeline.it.modelbased.front.JavaFront;
import io.ridgeline.it.modelbased.front.Member;
import io.ridgeline.it.modelbased.front.Patience;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/// A group gets its events with a true replay flag, and reports a true state and lag.
public record GroupChecks(RidgelineClient client, GroupProgress group) {
    /// Waits for the status of the model, while the group has no member.
    public void status() {
        Patience.eventually(() -> {
            parked();
            GroupStatus status = client.groups().status(group.name());
            assertThat(status.state())
                    .as("the state of %s", group)
                    .isEqualTo(
                            group.isRunning()
                                    ? GroupStatus.State.NO_MEMBERS
                                    : group.isPaused()
                                            ? GroupStatus.State.PAUSED
                                            : GroupStatus.State.STOPPED);
            long waiting = group.lag();
            assertThat(status.lagEvents().orElse(-1))
                    .as("the lag of %s, which waits for %s", group, group.waiting())
                    .isBetween(waiting, waiting + storedNotices());
        });
    }

    /// {@return the number of notices that the group selects} They are counted in the cluster,
    /// since the number for an erasure is not specified.
    private long storedNotices() {
        if (!group.definition().hasNotices()) {
            return 0;
        }
        return JavaFront.list(client.read(Source.all()).ordered().erasureNotices()).stream()
                .filter(ShownEvent::isNotice)
                .map(ShownEvent::stream)
                .map(stream ->
                        new StreamId(stream.key(), stream.name().replace("$erased/", "")).subject())
                .filter(group.definition()::covers)
                .count();
    }

    private void parked() {
        assertThat(client.groups().parked(group.name(), "", 0).streams())
                .as("the parked streams of %s", group)
                .map(each ->
                        new StreamId(each.partitionKey(), each.stream()) + "@" + each.version())
                .containsExactlyInAnyOrderElementsOf(
                        group.parked().stream().map(Event::toString).toList());
    }

    /// Waits until a member has got some events, and has parked the streams of the model. It does
    /// not use `await`, which would wake a group that has missed an append.
    public void awaitDeliveries(Front front, Member member, List<Event> expected) {
        Patience.eventually(() -> {
            assertThat(member.poll())
                    .as("the deliveries of %s", group)
                    .map(Member.Received::event)
                    .containsAll(shown(front, expected));
            parked();
        });
    }

    /// Waits until the group has got the answers to all its events before a write.
    public void awaitEnd(Member member, Position write) {
        if (group.isRunning()) {
            CompletableFuture<Void> end =
                    CompletableFuture.runAsync(
                            () -> client.group(group.name()).await(write, Patience.LIMIT),
                            Thread::startVirtualThread);
            Patience.eventually(() -> {
                member.poll();
                assertThat(end).as("the end of %s", group).isDone();
            });
            end.join();
        }
    }

    /// Compares the first delivery of each event, since any may be repeated.
    ///
    /// @param replays the flag of each event for which it is specified
    public void deliveries(
            Front front,
            List<Member.Received> received,
            List<Event> expected,
            Map<Event, Boolean> replays) {
        Map<ShownEvent, Optional<Boolean>> first = new LinkedHashMap<>();
        received.stream()
                .filter(each -> !(each.event().isNotice() && group.definition().hasNotices()))
                .forEach(each -> first.putIfAbsent(each.event(), each.isReplay()));
        assertThat(first.keySet())
                .as("the deliveries of %s", group)
                .containsExactlyInAnyOrderElementsOf(shown(front, expected));
        expected.stream()
                .collect(
                        Collectors.groupingBy(event ->
                                switch (group.definition().mode()) {
                                    case EXCLUSIVE -> "the cluster";
                                    case SHARED -> event.stream().toString();
                                    case BY_EVENT -> event.toString();
                                }))
                .forEach((scope, events) ->
                        assertThat(first.keySet())
                                .as("the order of %s in %s", scope, group)
                                .containsSubsequence(shown(front, events)));
        replays.forEach((event, isReplay) ->
                first.getOrDefault(event.shown(), Optional.empty())
                        .ifPresent(found ->
                                assertThat(found)
                                        .as("the replay flag of %s in %s", event, group)
                                        .isEqualTo(isReplay)));
    }

    /// Requires the notices of erasures in some streams.
    public void notices(List<Member.Received> received, List<StreamId> erased) {
        assertThat(received)
                .as("the notices of %s", group)
                .map(each -> each.event().stream())
                .containsAll(
                        erased.stream()
                                .map(stream ->
                                        new StreamId(stream.key(), "$erased/" + stream.name()))
                                .toList());
    }

    private static List<ShownEvent> shown(Front front, List<Event> events) {
        return events.stream().map(Event::shown).map(front::visiblePart).toList();
    }

    /// Waits until a forced trim has taken its events from the group.
    public void gap() {
        Patience.eventually(() ->
                assertThat(client.groups().status(group.name()).gap())
                        .as("the gap of %s", group)
                        .isNotEmpty());
        status();
    }
}
