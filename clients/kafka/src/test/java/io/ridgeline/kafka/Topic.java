package io.ridgeline.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;

/// A new topic with three partitions, and its records as a `read_committed` consumer gets them.
final class Topic implements AutoCloseable {
    final List<ConsumerRecord<String, String>> records = new ArrayList<>();

    private final KafkaConsumer<String, String> consumer;

    Topic(KafkaProcesses kafka, String name, Map<String, String> settings)
            throws ExecutionException, InterruptedException {
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", kafka.servers()))) {
            admin.createTopics(List.of(new NewTopic(name, 3, (short) 1).configs(settings)))
                    .all()
                    .get();
        }
        consumer =
                new KafkaConsumer<>(
                        Map.of(
                                "bootstrap.servers", kafka.servers(),
                                "isolation.level", "read_committed",
                                "auto.offset.reset", "earliest",
                                "max.poll.records", "100000"),
                        new StringDeserializer(),
                        new StringDeserializer());
        consumer.assign(
                IntStream.range(0, 3).mapToObj(each -> new TopicPartition(name, each)).toList());
    }

    static String header(ConsumerRecord<?, ?> record, String name) {
        return new String(record.headers().lastHeader(name).value(), UTF_8);
    }

    void readUntil(BooleanSupplier isDone) {
        await().atMost(KafkaProcesses.PATIENCE)
                .pollInSameThread()
                .pollInterval(Duration.ofMillis(1))
                .until(() -> {
                    consumer.poll(Duration.ofMillis(200)).forEach(records::add);
                    return isDone.getAsBoolean();
                });
    }

    List<String> values() {
        return records.stream().map(ConsumerRecord::value).toList();
    }

    @Override
    public void close() {
        consumer.close();
    }
}
