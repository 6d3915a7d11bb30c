package io.ridgeline.it.modelbased.step;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.client.PendingTimer;
import io.ridgeline.client.TimerChange;
import io.ridgeline.it.modelbased.expected.Event;
import io.ridgeline.it.modelbased.expected.StreamId;
import io.ridgeline.it.modelbased.expected.Timers.Timer;
import io.ridgeline.it.modelbased.front.Patience;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/// Timers that wait, are cancelled, or fire.
final class TimerSteps {
    /// Longer than a run, but shorter than the lead of a wrong clock.
    private static final Duration LONG_DELAY = Duration.ofDays(30);

    private static final Duration SHORT_DELAY = Duration.ofMillis(300);

    private TimerSteps() {}

    static void set(Run run) {
        Timer _ = set(run, LONG_DELAY);
    }

    private static Timer set(Run run, Duration delay) {
        Choices choices = run.choices();
        Timer timer =
                new Timer(
                        choices.of(Draft.openStreams(run)),
                        choices.of(List.of("payment", "reminder")),
                        choices.id(),
                        choices.of(Draft.TYPES),
                        choices.oneIn(3) ? choices.of(Draft.PEOPLE) : "");
        run.note("set " + timer + " to " + delay);
        TimerChange change =
                TimerChange.after(timer.name(), delay, timer.type()).withId(timer.id());
        // The repeat must change nothing, even if the timer has fired.
        for (int i = 0; i < 2; i++) {
            run.client()
                    .append(timer.stream().name())
                    .partitionKey(timer.stream().key())
                    .timer(
                            timer.person().isEmpty()
                                    ? change
                                    : change.withTag(Event.TAG, timer.person()))
                    .send();
        }
        run.model().timers().set(timer);
        return timer;
    }

    static void end(Run run) {
        Timer timer = run.choices().of(run.model().timers().pending());
        PendingTimer stored = find(run, timer).orElseThrow();
        if (run.choices().oneIn(2)) {
            run.note("fire " + timer);
            assertThat(run.client().timers().fire(stored)).isTrue();
            onFired(run, timer);
            return;
        }
        run.note("cancel " + timer);
        if (run.choices().oneIn(2)) {
            assertThat(run.client().timers().cancel(stored)).isTrue();
        } else {
            run.client()
                    .append(stored.stream())
                    .partitionKey(stored.partitionKey())
                    .cancelTimer(timer.name())
                    .send();
        }
        run.model().timers().end(timer);
    }

    /// Lets a timer become due, often during a takeover.
    static void await(Run run) {
        Timer timer = set(run, SHORT_DELAY);
        if (run.shape().isReplicated() && run.choices().oneIn(2)) {
            int number = run.anyNode();
            run.note("move all coordinators to node " + number);
            run.cluster().coordinateOn(number);
        }
        if (find(run, timer).filter(PendingTimer::isPaused).isPresent()) {
            run.note("resume timers");
            run.client().timers().resume();
        }
        Patience.eventually(() -> assertThat(find(run, timer)).isEmpty());
        onFired(run, timer);
    }

    private static Optional<PendingTimer> find(Run run, Timer timer) {
        return run.client()
                .timers()
                .find(timer.stream().name(), timer.stream().key(), timer.name());
    }

    /// The id of the event follows from that of the timer, in every release.
    private static void onFired(Run run, Timer timer) {
        StreamId stream = timer.stream();
        run.model().timers().end(timer);
        run.events()
                .append(
                        List.of(
                                timer.toEvent(
                                        run.events().nextVersion(stream),
                                        UUID.nameUUIDFromBytes(
                                                (timer.id() + "/event")
                                                        .getBytes(StandardCharsets.UTF_8)),
                                        run.choices().word())));
        // The next writer may be at another node. An ordered read closes the present time.
        run.cluster().java().readAll();
    }
}
