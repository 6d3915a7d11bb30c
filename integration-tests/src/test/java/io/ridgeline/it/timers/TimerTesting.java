package io.ridgeline.it.timers;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.api.v1.GetNodeDetailsRequest;
import io.ridgeline.api.v1.HealthFinding;
import io.ridgeline.client.PendingTimer;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.RidgelineException;
import io.ridgeline.client.Source;
import io.ridgeline.it.process.LocalCluster;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;

/// A client with the steps that tests of timers share.
record TimerTesting(LocalCluster cluster, RidgelineClient client) implements AutoCloseable {
    static final Duration PATIENCE = Duration.ofMinutes(2);
    static final Duration LONG = Duration.ofDays(30);

    static TimerTesting connect(LocalCluster cluster) {
        return new TimerTesting(
                cluster,
                RidgelineClient.builder()
                        .servers(cluster.addresses())
                        .timeout(PATIENCE)
                        .readTimeout(PATIENCE)
                        .build());
    }

    static void until(ThrowingRunnable assertion) {
        Awaitility.await()
                .atMost(PATIENCE)
                .ignoreExceptionsInstanceOf(RidgelineException.class)
                .untilAsserted(assertion);
    }

    List<RecordedEvent> events(String stream) {
        return client.read(Source.stream(stream)).linearizable().stream().toList();
    }

    List<String> types(String stream) {
        return events(stream).stream().map(RecordedEvent::type).toList();
    }

    void awaitTypes(String stream, String... expected) {
        until(() -> assertThat(types(stream)).containsExactly(expected));
    }

    List<String> pending(String stream) {
        return client.timers().pending(stream).stream().map(PendingTimer::name).toList();
    }

    /// Returns once the timers under a key that are due by now have had their turn.
    void awaitRound(String key) {
        for (int i = 0; i < 2; i++) {
            String marker = "marker-" + UUID.randomUUID();
            client.append(marker).partitionKey(key).timer("now", Duration.ZERO, "Passed").send();
            until(() -> assertThat(client.timers().pending(marker, key)).isEmpty());
        }
    }

    List<String> findings(String code) {
        return cluster.nodes().stream()
                .map(node ->
                        node.admin().getNodeDetails(GetNodeDetailsRequest.getDefaultInstance()))
                .flatMap(details -> details.getFindingsList().stream())
                .filter(finding -> finding.getCode().equals(code))
                .map(HealthFinding::getMessage)
                .toList();
    }

    @Override
    public void close() {
        client.close();
    }
}
