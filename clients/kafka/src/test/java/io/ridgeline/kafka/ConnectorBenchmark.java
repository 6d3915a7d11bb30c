package io.ridgeline.kafka;

import static org.awaitility.Awaitility.await;

import io.ridgeline.adapter.local.LocalRidgeline;
import io.ridgeline.client.Append;
import io.ridgeline.client.RidgelineClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;

/// Compares the connector with a plain transactional producer of the same records. Only
/// `benchmarks/run --connect` runs it, and gives the producer the same heap as the worker.
class ConnectorBenchmark {
    private static final int EVENTS = 1_000_000;
    private static final int STREAMS = 1_000;
    private static final int TURNS = 3;

    /// About as many as a full poll of the connector has.
    private static final int TRANSACTION_RECORDS = 12_000;

    @Test
    void compare() throws Exception {
        try (LocalRidgeline node = LocalRidgeline.builder().start();
                KafkaProcesses kafka = new KafkaProcesses("benchmark", true, "-Xms1g", "-Xmx1g");
                Admin admin = Admin.create(Map.of("bootstrap.servers", kafka.servers()))) {
            load(node.servers());
            List<Double> connector = new ArrayList<>();
            List<Double> producer = new ArrayList<>();
            // The first turn warms both sides up.
            for (int turn = 0; turn <= TURNS; turn++) {
                String copied = "connector" + turn;
                String produced = "producer" + turn;
                try (Topic topic = new Topic(kafka, copied, Map.of());
                        Topic _ = new Topic(kafka, produced, Map.of())) {
                    kafka.create(
                            Connectors.settings(
                                    copied, node.servers(), Settings.STREAM_PREFIXES, ""));
                    if (turn == 0) {
                        for (int records : List.of(100_000, 300_000, 500_000, 700_000)) {
                            awaitCommitted(admin, copied, records);
                            System.out.printf(
                                    Locale.ROOT,
                                    "live heap of the worker after %,d records: %d MiB%n",
                                    records,
                                    kafka.workerLiveBytes() >> 20);
                        }
                    }
                    connector.add(committedRate(admin, copied));
                    kafka.change("DELETE", "/connectors/" + copied, "");
                    topic.readUntil(() -> topic.records.size() >= TRANSACTION_RECORDS);
                    var sending =
                            CompletableFuture.runAsync(
                                    () -> produce(kafka, produced, topic.records));
                    producer.add(committedRate(admin, produced));
                    sending.join();
                }
                admin.deleteTopics(List.of(copied, produced)).all().get();
                System.out.printf(
                        Locale.ROOT,
                        "turn %d: connector %,.0f/s, producer %,.0f/s%n",
                        turn,
                        connector.getLast(),
                        producer.getLast());
            }
            System.out.printf(
                    Locale.ROOT,
                    "| connector | producer | ratio |%n| %,.0f/s | %,.0f/s | %.2f |%n",
                    median(connector),
                    median(producer),
                    median(connector) / median(producer));
        }
    }

    private static double median(List<Double> turns) {
        return turns.stream().skip(1).sorted().toList().get(TURNS / 2);
    }

    private static void load(String servers) {
        String data = "{\"note\":\"" + "x".repeat(245) + "\"}";
        try (RidgelineClient client = RidgelineClient.connect(servers)) {
            for (int i = 0; i < EVENTS / 100; i++) {
                Append append = client.append("order-" + i % STREAMS);
                IntStream.range(0, 100).forEach(_ -> append.event("Placed", data));
                append.send();
            }
        }
    }

    /// Repeats some records that the connector has sent.
    private static void produce(
            KafkaProcesses kafka, String topic, List<ConsumerRecord<String, String>> sample) {
        try (KafkaProducer<String, String> producer =
                new KafkaProducer<>(
                        Map.of("bootstrap.servers", kafka.servers(), "transactional.id", topic),
                        new StringSerializer(),
                        new StringSerializer())) {
            producer.initTransactions();
            for (int sent = 0; sent < EVENTS; ) {
                producer.beginTransaction();
                for (int end = Math.min(EVENTS, sent + TRANSACTION_RECORDS); sent < end; sent++) {
                    ConsumerRecord<String, String> record = sample.get(sent % sample.size());
                    var _ =
                            producer.send(
                                    new ProducerRecord<>(
                                            topic,
                                            null,
                                            "order-" + sent / 100 % STREAMS,
                                            record.value(),
                                            record.headers()));
                }
                producer.commitTransaction();
            }
        }
    }

    /// {@return the records a second from the first commit to the last, which leaves out the start}
    private static double committedRate(Admin admin, String topic) {
        long first = awaitCommitted(admin, topic, 1);
        long began = System.nanoTime();
        long last = awaitCommitted(admin, topic, EVENTS);
        return (last - first) * 1e9 / (System.nanoTime() - began);
    }

    private static long awaitCommitted(Admin admin, String topic, long records) {
        return await().atMost(KafkaProcesses.PATIENCE)
                .pollInterval(Duration.ofMillis(50))
                // The broker may not know a new topic yet.
                .ignoreException(ExecutionException.class)
                .until(() -> committed(admin, topic), count -> count >= records);
    }

    /// Also counts the markers of transactions, which add less than a thousandth.
    private static long committed(Admin admin, String topic)
            throws ExecutionException, InterruptedException {
        return admin
                .listOffsets(
                        IntStream.range(0, 3)
                                .boxed()
                                .collect(
                                        Collectors.toMap(
                                                each -> new TopicPartition(topic, each),
                                                _ -> OffsetSpec.latest())),
                        new ListOffsetsOptions(IsolationLevel.READ_COMMITTED))
                .all()
                .get()
                .values()
                .stream()
                .mapToLong(each -> each.offset())
                .sum();
    }
}
