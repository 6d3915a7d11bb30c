package io.ridgeline.kafka;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toList;
import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.adapter.testing.TestCluster;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.Source;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/// Kills the worker, the broker and a node, and splits a partition, while an application writes.
final class KillRun {
    private static final int STREAMS = 12;

    private final TestCluster cluster = TestCluster.ofSize(3);
    private final KafkaProcesses kafka;
    private final String name;
    private volatile boolean isWriting = true;

    KillRun(KafkaProcesses kafka, String name) {
        this.kafka = kafka;
        this.name = name;
    }

    /// {@return the ids in the topic by stream, once it has all events}
    Map<String, List<String>> run(int rounds, String... settings) throws Exception {
        try (Topic topic = new Topic(kafka, name, Map.of())) {
            kafka.create(Connectors.settings(name, cluster.servers(), settings));
            CompletableFuture<Void> writer =
                    CompletableFuture.runAsync(
                            this::write, task -> Thread.ofPlatform().daemon().start(task));
            try {
                for (int round = 0; round < rounds; round++) {
                    injectFaults(topic, stream(round));
                }
            } finally {
                isWriting = false;
            }
            writer.join();
            IntStream.range(0, STREAMS)
                    .forEach(each ->
                            cluster.client().append(stream(each)).event("Closed", "0").send());
            topic.readUntil(() ->
                    isRunning()
                            && topic.records.stream()
                                            .filter(each -> each.value().equals("0"))
                                            .map(ConsumerRecord::key)
                                            .distinct()
                                            .count()
                                    == STREAMS);
            return topic.records.stream()
                    .collect(
                            groupingBy(
                                    ConsumerRecord::key,
                                    mapping(each -> Topic.header(each, "ridgeline_id"), toList())));
        }
    }

    /// {@return the ids in Ridgeline by stream}
    Map<String, List<String>> stored() {
        return cluster.client().read(Source.all()).ordered().streamPrefix(name + "-").stream()
                .collect(
                        groupingBy(
                                RecordedEvent::stream,
                                mapping(each -> each.id().toString(), toList())));
    }

    private void injectFaults(Topic topic, String key) {
        awaitPresent(topic);
        kafka.killWorker();
        cluster.splitPartitionOf(key);
        kafka.startWorker();
        awaitPresent(topic);
        kafka.killBroker();
        kafka.startBroker();
        awaitPresent(topic);
        cluster.killCoordinatorOf(key).end();
        awaitPresent(topic);
    }

    /// Waits for a new event, so that each fault meets a task at work.
    private void awaitPresent(Topic topic) {
        String marker = Long.toString(System.nanoTime() | 1);
        cluster.client().append(stream(0)).event("Marked", marker).send();
        topic.readUntil(() -> isRunning() && topic.values().contains(marker));
    }

    /// Connect fails a task whose transaction expires while the broker is away, and an operator
    /// restarts it. No other failure is accepted.
    private boolean isRunning() {
        String failure = kafka.failureOf(name);
        if (!failure.isEmpty()) {
            assertThat(failure)
                    .doesNotContain("io.ridgeline")
                    .contains("org.apache.kafka.common.errors.");
            kafka.change("POST", "/connectors/" + name + "/tasks/0/restart", "");
        }
        return failure.isEmpty();
    }

    private String stream(int number) {
        return name + "-" + number % STREAMS;
    }

    private void write() {
        for (int i = 0; isWriting; i++) {
            cluster.client()
                    .append(stream(i))
                    .event("Placed", "1")
                    .event("Paid", "2")
                    .event("Sent", "3")
                    .send();
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
        }
    }
}
