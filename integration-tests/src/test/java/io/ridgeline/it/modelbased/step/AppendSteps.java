package io.ridgeline.it.modelbased.step;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.it.modelbased.expected.Event;
import io.ridgeline.it.modelbased.expected.StreamId;
import io.ridgeline.it.modelbased.front.Refused;
import java.util.List;
import java.util.stream.IntStream;

/// Appends that succeed, are repeated, or are refused.
final class AppendSteps {
    private AppendSteps() {}

    /// Appends under one key, and sometimes repeats that, which must change nothing.
    static void append(Run run) {
        Choices choices = run.choices();
        StreamId stream = choices.of(Draft.openStreams(run));
        Draft draft = new Draft(run);
        IntStream.range(0, choices.between(1, 4)).forEach(_ -> draft.add(stream));
        if (choices.oneIn(3)) {
            draft.add(
                    choices.of(Draft.openStreams(run), other -> other.key().equals(stream.key())));
        }
        draft.commit();
        // KurrentDB's protocol refuses the repeat of events that are deleted by now.
        if (choices.oneIn(4) && !run.retention().hasLimits(stream)) {
            run.send("repeat it", front -> front.append(draft.events(), false));
        }
    }

    static void appendAcrossKeys(Run run) {
        List<StreamId> open = Draft.openStreams(run);
        StreamId first = run.choices().of(open);
        Draft draft = new Draft(run).add(first);
        open.stream()
                .filter(other -> !other.key().equals(first.key()))
                .limit(run.choices().between(1, 2))
                .forEach(draft::add);
        draft.commit();
    }

    /// Expects a wrong version, or writes to a stream with a tombstone.
    static void appendRefused(Run run) {
        StreamId stream = run.choices().of(run.events().streams());
        boolean isClosed = run.events().hasTombstone(stream);
        List<Event> ahead = List.of(new Draft(run).add(stream).add(stream).events().getLast());
        String code = isClosed ? "STREAM_DELETED" : "VERSION_CONFLICT";
        assertThat(
                        Refused.with(
                                code,
                                () ->
                                        run.send(
                                                "try to append " + ahead,
                                                front -> front.append(ahead, !isClosed))))
                .as(code)
                .isTrue();
    }
}
