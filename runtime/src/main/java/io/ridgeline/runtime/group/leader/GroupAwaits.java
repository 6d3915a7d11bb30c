package io.ridgeline.runtime.group.leader;

import io.ridgeline.api.v1.AwaitGroupResponse;
import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.engine.group.ParkedStream;
import io.ridgeline.engine.group.leader.Group;
import io.ridgeline.runtime.group.feed.GroupPlaces;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.spi.event.StreamKey;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The callers that wait for groups to handle their writes (G9). For the leader's thread.
final class GroupAwaits {
    /// The node of a caller asks again after this time, so that it notices a new leader.
    static final long WAIT_NANOS = TimeUnit.SECONDS.toNanos(1);

    /// The answer after that time.
    static final Refusal NOT_YET =
            Refusal.of(ErrorCode.TIMEOUT, "the group has not handled the write yet");

    private record Await(
            GroupPlaces.Write write, long sinceNanos, Consumer<LeaderRequest.Answer> reply) {}

    private final Map<Group, List<Await>> waiting = new HashMap<>();

    void add(Group group, GroupPlaces.Write write, Consumer<LeaderRequest.Answer> reply) {
        waiting.computeIfAbsent(group, _ -> new ArrayList<>())
                .add(new Await(write, System.nanoTime(), reply));
    }

    /// Answers the callers of a group whose outcome is known.
    ///
    /// @return whether others still wait
    boolean answer(Group group) {
        List<Await> awaits = waiting.getOrDefault(group, new ArrayList<>());
        awaits.removeIf(await -> {
            RefusedException blocked = obstacle(group, await.write());
            boolean isDecided =
                    blocked != null
                            || group.hasHandled(await.write().ordinal(), await.write().streams());
            if (isDecided) {
                await.reply()
                        .accept(
                                blocked == null
                                        ? LeaderRequest.Answer.of(
                                                group.id(), AwaitGroupResponse.getDefaultInstance())
                                        : LeaderRequest.Answer.refused(blocked.refusal()));
            }
            return isDecided;
        });
        return !awaits.isEmpty();
    }

    private static @Nullable RefusedException obstacle(Group group, GroupPlaces.Write write) {
        if (!group.gap().isEmpty()) {
            return GroupRefusals.gap(group);
        }
        ParkedStream blocking =
                relevant(group, write)
                        .filter(stream -> stream.isParked() && stream.ordinal() <= write.ordinal())
                        .findFirst()
                        .orElse(null);
        if (blocking != null) {
            return GroupRefusals.parked(group, blocking);
        }
        if (group.hasHandled(write.ordinal(), write.streams())) {
            return null;
        }
        if (!group.pauseReason().isEmpty()) {
            return GroupRefusals.paused(group);
        }
        return group.isStopped() ? GroupRefusals.stopped(group) : null;
    }

    /// {@return the parked streams, or events, that may hold back a write}
    private static Stream<ParkedStream> relevant(Group group, GroupPlaces.Write write) {
        if (group.settings().isByEvent()) {
            return group.parkedEvents()
                    .parkedAfter(write.firstOrdinal() - 1)
                    .takeWhile(event -> event.ordinal() <= write.ordinal())
                    .filter(event ->
                            write.streams().isEmpty() || write.streams().contains(event.stream()));
        }
        Map<StreamKey, ParkedStream> parked = group.parked().all();
        return write.streams().isEmpty()
                ? parked.values().stream()
                : write.streams().stream().map(parked::get).filter(Objects::nonNull);
    }

    void onTimer(long nowNanos) {
        dismiss(await -> nowNanos - await.sinceNanos() >= WAIT_NANOS);
    }

    /// Lets all callers ask again.
    void close() {
        dismiss(_ -> true);
    }

    private void dismiss(Predicate<Await> dismissed) {
        for (List<Await> awaits : waiting.values()) {
            awaits.stream()
                    .filter(dismissed)
                    .forEach(await -> await.reply().accept(LeaderRequest.Answer.refused(NOT_YET)));
            awaits.removeIf(dismissed);
        }
        waiting.values().removeIf(List::isEmpty);
    }
}
