package io.ridgeline.it.modelbased.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.client.PendingTimer;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.it.modelbased.expected.StreamId;
import io.ridgeline.it.modelbased.expected.Timers;
import io.ridgeline.it.modelbased.expected.Timers.Timer;

/// Compares the pending timers of a cluster with the model. Their events are compared like others.
public record TimerChecks(RidgelineClient client, Timers timers) {
    public void pending() {
        assertThat(client.timers().list().stream().map(TimerChecks::shown))
                .as("the pending timers")
                .containsExactlyInAnyOrderElementsOf(timers.pending());
    }

    private static Timer shown(PendingTimer timer) {
        return new Timer(
                new StreamId(timer.partitionKey(), timer.stream()),
                timer.name(),
                timer.id(),
                timer.type(),
                timer.tags().isEmpty() ? "" : timer.tags().getFirst().value());
    }
}
