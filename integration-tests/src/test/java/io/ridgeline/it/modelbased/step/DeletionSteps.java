package io.ridgeline.it.modelbased.step;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.admin.Admin;
import io.ridgeline.client.Erase;
import io.ridgeline.client.Group;
import io.ridgeline.client.Position;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.Source;
import io.ridgeline.it.modelbased.check.ErasureChecks;
import io.ridgeline.it.modelbased.expected.Erasure;
import io.ridgeline.it.modelbased.expected.Event;
import io.ridgeline.it.modelbased.expected.GroupDefinition;
import io.ridgeline.it.modelbased.expected.StreamId;
import io.ridgeline.it.modelbased.front.JavaFront;
import io.ridgeline.it.modelbased.front.Member;
import io.ridgeline.it.modelbased.front.Patience;
import java.util.Collections;
import java.util.List;
import java.util.UUID;

/// The commands that delete or hide events.
final class DeletionSteps {
    private static final int DRAFTS_PER_STREAM = 30;

    private DeletionSteps() {}

    static void trim(Run run) {
        Event last =
                run.choices().of(run.events().present(), event -> !event.stream().isMetadata());
        StreamId stream = last.stream();
        long kept = run.events().nextVersion(stream) - last.version() - 1;
        run.send("trim up to " + last, front -> front.trim(stream, last.version(), kept));
        run.events().trim(stream, last.version() + 1);
    }

    static void tombstone(Run run) {
        StreamId stream =
                run.choices().of(Draft.openStreams(run), run.events().streams()::contains);
        run.send("give " + stream + " a tombstone", front -> front.tombstone(stream));
        run.events().tombstone(stream);
    }

    static void skip(Run run) {
        Event event = run.choices().of(run.events().readable());
        RecordedEvent stored = run.client().get(event.id(), event.stream().key()).orElseThrow();
        int history =
                Admin.of(run.client())
                        .health()
                        .watermark(stored.partition())
                        .orElseThrow()
                        .history();
        run.send(
                "skip " + event,
                front ->
                        front.skip(
                                stored.partition(),
                                new Position.Place(history, stored.sequence())));
        run.events().skip(event);
    }

    static void erase(Run run) {
        Erasure erasure = chooseErasure(run);
        if (run.choices().oneIn(4)) {
            eraseAndRepeat(run, erasure);
            return;
        }
        erase(run, erasure);
        // Otherwise, the next steps meet an erasure that is under way.
        if (!run.choices().oneIn(3)) {
            awaitReceipt(run);
        }
    }

    /// A repeat with the same id keeps a later event, and is finished in spite of it.
    private static void eraseAndRepeat(Run run, Erasure erasure) {
        Erase request = JavaFront.selection(erasure).withId(UUID.randomUUID().toString());
        run.note("erase " + erasure + " with an id");
        run.client().erasures().erase(request);
        onErased(run, erasure);
        RetentionSteps.settle(run);

        // Tags are random, and no draft matches an erased id or a stream with a tombstone.
        Collections.nCopies(DRAFTS_PER_STREAM, Draft.openStreams(run)).stream()
                .flatMap(List::stream)
                .map(stream -> new Draft(run).add(stream))
                .filter(draft -> erasure.selects(draft.events().getFirst()))
                .findFirst()
                .ifPresent(Draft::commit);

        run.note("repeat the erasure with its id");
        assertThat(run.client().erasures().erase(request).events())
                .as("the events that the repeat has erased")
                .isZero();
        Patience.eventually(() ->
                assertThat(run.client().erasures().isFinished(request))
                        .as("whether %s is finished", erasure)
                        .isTrue());
        awaitReceipt(run);
    }

    static Erasure chooseErasure(Run run) {
        Choices choices = run.choices();
        Erasure.Kind kind = choices.of(List.of(Erasure.Kind.values()));
        Event event = choices.of(run.events().written(), each -> !each.stream().isMetadata());
        String key = choices.oneIn(2) ? event.stream().key() : "";
        return switch (kind) {
            case STREAM -> Erasure.of(event.stream());
            case KEY -> new Erasure(kind, event.stream().key(), "");
            case TAG -> new Erasure(kind, choices.of(Draft.PEOPLE), key);
            case EVENT -> new Erasure(kind, event.id().toString(), key);
        };
    }

    static void erase(Run run, Erasure erasure) {
        run.send("erase " + erasure, front -> front.erase(erasure));
        onErased(run, erasure);
    }

    private static void onErased(Run run, Erasure erasure) {
        if (erasure.kind() == Erasure.Kind.TAG) {
            // A trimmed event loses its tags once its space is freed, so only its id is certain to
            // find it.
            run.events().written().stream()
                    .filter(erasure::selects)
                    .filter(run.events()::isTrimmed)
                    .forEach(event ->
                            erase(
                                    run,
                                    new Erasure(
                                            Erasure.Kind.EVENT,
                                            event.id().toString(),
                                            event.stream().key())));
        }
        run.model().erase(erasure);
    }

    private static void awaitReceipt(Run run) {
        run.send(
                "wait for the receipt",
                new ErasureChecks(run.cluster(), run.events())::afterReceipt);
    }

    /// Erases an event that waits in a member's queue for its next attempt.
    static void eraseDuringRetries(Run run) {
        Event event = run.choices().of(run.events().withSecrets());
        GroupDefinition definition =
                new GroupDefinition(
                        "retrying",
                        GroupDefinition.Mode.EXCLUSIVE,
                        event.stream().key(),
                        event.stream().name(),
                        "",
                        false);
        Group group =
                run.client()
                        .group(definition.name())
                        .source(Source.key(definition.key()))
                        .streamPrefix(definition.prefix())
                        .attempts(100);
        group.create();
        run.note("let a member fail at " + event + " again and again");
        try (Member member = run.cluster().java().join(definition, event.secret())) {
            Patience.eventually(() ->
                    assertThat(member.poll()).map(Member.Received::event).contains(event.shown()));
            erase(
                    run,
                    new Erasure(Erasure.Kind.EVENT, event.id().toString(), event.stream().key()));
            awaitReceipt(run);
            // The handler fails for as long as it gets the content.
            group.await(Position.START, Patience.LIMIT);
        }
        run.client().groups().delete(definition.name(), false);
    }
}
