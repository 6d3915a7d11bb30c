package io.ridgeline.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The connector in a real worker without exactly-once support.
@Tag("long")
class AtLeastOnceIT {
    @Test
    void eachEventIsInTheTopicAndItsFirstCopyIsInOrder() throws Exception {
        try (KafkaProcesses kafka =
                new KafkaProcesses("at-least-once", false, "-XX:TieredStopAtLevel=1")) {
            KillRun run = new KillRun(kafka, "repeated");

            Map<String, List<String>> sent =
                    new TreeMap<>(run.run(2, "producer.override.enable.idempotence", "true"));

            sent.replaceAll((_, ids) -> ids.stream().distinct().toList());
            assertThat(sent).isEqualTo(run.stored());
        }
    }
}
