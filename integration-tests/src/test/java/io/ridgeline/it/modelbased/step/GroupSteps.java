package io.ridgeline.it.modelbased.step;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.client.Position;
import io.ridgeline.it.modelbased.check.GroupChecks;
import io.ridgeline.it.modelbased.expected.Event;
import io.ridgeline.it.modelbased.expected.GroupDefinition;
import io.ridgeline.it.modelbased.expected.GroupProgress;
import io.ridgeline.it.modelbased.expected.Metadata;
import io.ridgeline.it.modelbased.expected.StreamId;
import io.ridgeline.it.modelbased.front.Front;
import io.ridgeline.it.modelbased.front.Member;
import io.ridgeline.it.modelbased.front.Patience;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/// Consumer groups, with handlers that fail. Members run only within a step.
final class GroupSteps {
    private static final List<String> NAMES = List.of("mail", "view", "audit");

    private GroupSteps() {}

    static void create(Run run) {
        Choices choices = run.choices();
        String name =
                choices.of(
                        NAMES,
                        each ->
                                run.model().groups().stream()
                                        .noneMatch(group -> group.name().equals(each)));
        GroupDefinition.Mode mode = choices.of(List.of(GroupDefinition.Mode.values()));
        GroupDefinition definition =
                new GroupDefinition(
                        name,
                        mode,
                        choices.oneIn(5) ? "ann" : "",
                        choices.of(List.of("", "cart", "order-")),
                        choices.oneIn(4) ? choices.of(Draft.TYPES) : "",
                        choices.oneIn(4) && mode != GroupDefinition.Mode.BY_EVENT);
        boolean fromEnd = choices.oneIn(5);
        run.send(
                "create " + definition + (fromEnd ? " at the end" : ""),
                front -> front.createGroup(definition, fromEnd));
        run.model().createGroup(definition).reset(fromEnd);
    }

    static void consume(Run run) {
        if (run.model().groups().isEmpty()) {
            create(run);
        }
        consume(run, run.choices().of(run.model().groups()));
    }

    private static void consume(Run run, GroupProgress group) {
        if (group.isPaused()) {
            setPaused(run, group, false);
        }
        run.client().groups().acceptGap(group.name());
        Optional<Event> failing =
                run.choices().shuffled(group.waiting()).stream()
                        .filter(Event::hasSecret)
                        .limit(run.choices().between(0, 1))
                        .findFirst();
        run.send(
                "consume " + group + failing.map(event -> ", failing at " + event).orElse(""),
                front -> {
                    try (Member member =
                            front.join(
                                    group.definition(),
                                    failing.map(Event::secret).orElse("nothing"))) {
                        awaitMembers(run, group, 1);
                        work(
                                run,
                                group,
                                front,
                                member,
                                event -> failing.equals(Optional.of(event)));
                    }
                });
        awaitMembers(run, group, 0);
    }

    private static void work(
            Run run, GroupProgress group, Front front, Member member, Predicate<Event> fails) {
        GroupChecks checks = new GroupChecks(run.client(), group);
        Map<Event, Boolean> replays = group.replayFlags();
        List<Event> expected = new ArrayList<>(group.deliver(fails));
        checks.awaitDeliveries(front, member, expected);

        appendLive(run, group);
        group.replayFlags().forEach(replays::putIfAbsent);
        expected.addAll(group.deliver(fails));
        checks.awaitDeliveries(front, member, expected);

        checks.awaitEnd(member, markEnd(run));
        checks.deliveries(front, member.poll(), expected, replays);
        checks.notices(member.poll(), group.takeDueNotices());
    }

    /// {@return the position of a new write that no group selects, so that none can park it}
    private static Position markEnd(Run run) {
        Event mark =
                new Draft(run).addMetadata(StreamId.of("end"), Metadata.NONE).events().getFirst();
        run.events().append(List.of(mark));
        return run.client()
                .append(mark.stream().name())
                .event(mark.type(), mark.data())
                .send()
                .position();
    }

    private static void awaitMembers(Run run, GroupProgress group, int count) {
        Patience.eventually(() ->
                assertThat(run.client().groups().status(group.name()).memberCount())
                        .as("the members of %s", group)
                        .isEqualTo(count));
    }

    /// Appends while the member is idle, to a stream in which retention cannot overtake it.
    private static void appendLive(Run run, GroupProgress group) {
        Draft.openStreams(run).stream()
                .filter(stream ->
                        group.definition().covers(stream) && !run.retention().hasLimits(stream))
                .findFirst()
                .ifPresent(stream -> {
                    Draft draft = new Draft(run);
                    if (run.choices().oneIn(3)) {
                        run.retention()
                                .onMetadata(stream, Metadata.NONE, Metadata.Enforced.NOTHING);
                        draft.addMetadata(stream, Metadata.NONE);
                    }
                    draft.add(stream).commit();
                });
    }

    static void unpark(Run run) {
        GroupProgress group =
                run.choices().of(run.model().groups(), each -> !each.parked().isEmpty());
        boolean skips = run.choices().oneIn(2);
        run.send(
                (skips ? "skip " : "retry ") + group.parked() + " in " + group,
                front -> front.unpark(group.definition(), skips));
        group.unpark(skips);
        consume(run, group);
    }

    static void reset(Run run) {
        GroupProgress group = run.choices().of(run.model().groups());
        boolean toEnd = run.choices().oneIn(4) || group.hasPassedTrimmedEvents();
        run.send(
                "reset " + group + (toEnd ? " to the end" : " to the start"),
                front -> front.reset(group.name(), toEnd));
        group.reset(toEnd);
    }

    static void pause(Run run) {
        setPaused(run, run.choices().of(run.model().groups()), true);
    }

    static void setPaused(Run run, GroupProgress group, boolean isPaused) {
        run.send(
                (isPaused ? "pause " : "resume ") + group,
                front -> front.setPaused(group.name(), isPaused));
        group.setPaused(isPaused);
    }

    static void delete(Run run) {
        GroupProgress group = run.choices().of(run.model().groups());
        run.send("delete " + group, front -> front.deleteGroup(group.definition()));
        run.model().deleteGroup(group.name());
    }
}
