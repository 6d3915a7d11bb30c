package io.ridgeline.it.modelbased.step;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.client.Trim;
import io.ridgeline.it.modelbased.check.GroupChecks;
import io.ridgeline.it.modelbased.expected.Event;
import io.ridgeline.it.modelbased.expected.GroupProgress;
import io.ridgeline.it.modelbased.expected.Limits;
import io.ridgeline.it.modelbased.expected.Metadata;
import io.ridgeline.it.modelbased.expected.Rule;
import io.ridgeline.it.modelbased.expected.StreamId;
import io.ridgeline.it.modelbased.front.Front;
import io.ridgeline.it.modelbased.front.KurrentDbFront;
import io.ridgeline.it.modelbased.front.Patience;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// Rules and stream metadata, and the trims that follow from them.
final class RetentionSteps {
    /// A stream whose trim shows that retention has run.
    private static final StreamId CANARY = StreamId.of("canary");

    private static final Rule CANARY_RULE = new Rule(CANARY.name(), true, new Limits(1, 0), true);

    private RetentionSteps() {}

    private static Limits limits(Choices choices) {
        return new Limits(
                choices.of(List.of(0, 1, 2, 3, 1_000)),
                choices.oneIn(3) ? choices.of(List.of(Limits.SHORT_AGE, Limits.LONG_AGE)) : 0);
    }

    static void setRule(Run run) {
        Choices choices = run.choices();
        String prefix = choices.of(List.of("", "cart", "cart-", "order-", "order-1"));
        Limits limits = limits(choices);
        set(
                run,
                new Rule(
                        prefix,
                        choices.oneIn(3) && Draft.STREAMS.contains(StreamId.of(prefix)),
                        limits,
                        choices.oneIn(4) && !limits.equals(Limits.NONE)));
    }

    static void set(Run run, Rule rule) {
        run.send("set " + rule, front -> front.setRule(rule));
        run.retention().set(rule);
    }

    static void removeRule(Run run) {
        Rule rule = run.choices().of(run.retention().rules());
        run.send("remove " + rule, front -> front.removeRule(rule));
        run.retention().remove(rule);
    }

    static void setMetadata(Run run) {
        Choices choices = run.choices();
        boolean replaces =
                choices.oneIn(2)
                        && Draft.openStreams(run).stream().anyMatch(each -> hasMetadata(run, each));
        StreamId stream =
                choices.of(Draft.openStreams(run), each -> !replaces || hasMetadata(run, each));
        Metadata fresh =
                new Metadata(
                        limits(choices),
                        choices.oneIn(4)
                                ? choices.between(0, (int) run.events().nextVersion(stream))
                                : 0);
        // An edit of the application's own field keeps the settings.
        Metadata metadata =
                replaces && choices.oneIn(3) ? run.retention().metadataOf(stream) : fresh;
        // A rule for the name of a stream refuses other limits.
        boolean mayDelete =
                choices.oneIn(2)
                        && run.retention().rules().stream()
                                .noneMatch(rule ->
                                        rule.isWholeName() && rule.prefix().equals(stream.name()));
        Event event = new Draft(run).addMetadata(stream, metadata).events().getFirst();
        Front used =
                run.send(
                        "%s the metadata %s of %s"
                                .formatted(mayDelete ? "enforce" : "store", event.data(), stream),
                        front -> front.setMetadata(event, mayDelete));
        run.retention()
                .onMetadata(
                        stream,
                        metadata,
                        used instanceof KurrentDbFront
                                ? Metadata.Enforced.CHANGES
                                : mayDelete ? Metadata.Enforced.ALL : Metadata.Enforced.NOTHING);
        run.events().append(List.of(event));
    }

    private static boolean hasMetadata(Run run, StreamId stream) {
        return run.events().nextVersion(stream.metadata()) > 0;
    }

    static void resume(Run run) {
        if (!run.retention().isPaused()) {
            throw new Choices.NoCandidate();
        }
        run.send("resume retention", Front::resumeRetention);
        run.retention().setPaused(false);
    }

    /// Ends a pause, which would hide the effect of a fault.
    static void ensureRunning(Run run) {
        if (run.retention().isPaused()) {
            resume(run);
            settle(run);
        }
    }

    /// Waits for the trims that are due. Then makes those that retention is merely allowed to make,
    /// so that the state after a step does not depend on timing.
    static void settle(Run run) {
        Set<GroupProgress> withGaps = new LinkedHashSet<>();
        for (StreamId stream : run.events().streams()) {
            long allowed = run.retention().mayDeleteBelow(stream);
            if (allowed <= run.events().firstVersion(stream)) {
                continue;
            }
            long due = run.retention().mustDeleteBelow(stream, run.hasTrueTimes());
            Patience.eventually(() ->
                    assertThat(run.client().range(stream.name(), stream.key()).firstVersion())
                            .as("the first version that retention leaves in %s", stream)
                            .isGreaterThanOrEqualTo(due));
            boolean isForced = run.retention().ignoresGroups(stream);
            if (due < allowed) {
                Trim trim =
                        run.client()
                                .trim(stream.name())
                                .partitionKey(stream.key())
                                .upTo(allowed - 1);
                (isForced ? trim.force() : trim).send();
            }
            run.events().trim(stream, allowed);
            if (isForced) {
                run.model().groups().stream()
                        .filter(group ->
                                group.waiting().stream()
                                        .anyMatch(event ->
                                                event.stream().equals(stream)
                                                        && event.version() < allowed))
                        .forEach(withGaps::add);
                run.events().force(stream);
            }
        }
        withGaps.forEach(group -> new GroupChecks(run.client(), group).gap());
    }

    /// Gives retention the opportunity to delete too much. While it is paused, this leaves it an
    /// event that it must not delete.
    static void awaitSweep(Run run) {
        if (!run.retention().rules().contains(CANARY_RULE)) {
            set(run, CANARY_RULE);
        }
        new Draft(run).add(CANARY, 0).add(CANARY, 0).commit();
        settle(run);
    }
}
