package io.ridgeline.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.ConfigValue;
import org.apache.kafka.connect.errors.ConnectException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SettingsCheckTest {
    private static Map<String, String> settings(String... further) {
        return Connectors.settings("orders", "localhost:8080", further);
    }

    private static List<ConfigValue> wrong(Map<String, String> settings) {
        return SettingsCheck.of(settings).toConfig().configValues().stream()
                .filter(value -> !value.errorMessages().isEmpty())
                .toList();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    ridgeline.servers | localhost:http | localhost:http
                    ridgeline.server | localhost:8080 | is unknown
                    ridgeline.token | top secret | has spaces
                    ridgeline.tls.enabled | yes | true or false
                    ridgeline.tls.ca | /missing/ca.pem | /missing/ca.pem
                    ridgeline.tls.certificate | /missing/own.pem | /missing/own.pem
                    ridgeline.group | my group | not the name of a group
                    ridgeline.stream.prefixes | order-,,cart- | empty item
                    ridgeline.types | Placed, | empty item
                    ridgeline.tags | tenant | not KEY=VALUE
                    ridgeline.tags | tenant=a | ridgeline.on.trimmed=skip
                    ridgeline.start | yesterday | expected start, end, or a time
                    ridgeline.on.trimmed | ignore | fail, skip
                    ridgeline.topic | {type} | must begin with a fixed text
                    ridgeline.topic | events.{stream} | unknown placeholder
                    ridgeline.topic | my events | not the name of a topic
                    ridgeline.format | avro | data, cloudevents
                    ridgeline.record.max.bytes | 1M | Not a number
                    ridgeline.erasure.topic | erased.{type} | not the name of a topic
                    ridgeline.heartbeat.topic | .. | not the name of a topic
                    ridgeline.heartbeat.interval.ms | 0 | at least 100
                    ridgeline.start | 2999-01-01T00:00:00Z | in the future
                    transaction.boundary | INTERVAL | use 'poll'
                    errors.tolerance | all | would drop events
                    """)
    void aWrongSettingIsNamedWithItsCause(String key, String value, String cause) {
        assertThat(wrong(settings(key, value)))
                .singleElement()
                .satisfies(wrong -> {
                    assertThat(wrong.name()).isEqualTo(key);
                    assertThat(wrong.errorMessages().getFirst()).contains(cause);
                    assertThat(wrong.toString()).doesNotContain("top secret");
                });
    }

    @Test
    void allMissingSettingsAreNamedAtOnce() {
        assertThat(wrong(Map.of("name", "orders")))
                .extracting(ConfigValue::name)
                .containsExactlyInAnyOrder(
                        Settings.SERVERS, Settings.TOPIC, "key.converter", "value.converter");
    }

    @Test
    void spacesAndTheLineEndOfATokenFileAreAccepted() {
        assertThat(
                        wrong(
                                settings(
                                        Settings.TOKEN, "secret\r\n",
                                        Settings.SERVERS, " a:1 , b:2 ",
                                        Settings.START, "2020-01-31T12:00:00+01:00 ",
                                        Settings.TYPES, "Placed, Paid")))
                .isEmpty();
    }

    @Test
    void theManualHasEverySetting() throws IOException {
        assertThat(Files.readString(Path.of("../../docs/reference/kafka-connector.md")))
                .contains(
                        Settings.definition().names().stream()
                                .map(name -> "`" + name + "`")
                                .toList());
    }

    @Test
    void theTextOfAnEventCannotBreakATopic() {
        TopicTemplate template = new TopicTemplate("shop.{category}.{type}");

        assertThat(template.of("{type}/ü-7-1", "a b$1")).isEqualTo("shop._type___.a_b_1");
        assertThatThrownBy(() -> template.of("order", "T".repeat(250))).hasMessageContaining("249");
    }

    @Test
    void onlyAnOffsetThatATaskCanReadIsAccepted() {
        RidgelineSourceConnector connector = new RidgelineSourceConnector();

        assertThat(Offset.parse(Map.of("checkpoint", "AQ-_", "ordinal", "7")))
                .isEqualTo(new Offset("AQ-_", 7));
        assertThat(Offset.parse(Map.of("checkpoint", "AQ"))).isEqualTo(new Offset("AQ", -1));
        assertThat(
                        connector.alterOffsets(
                                settings(), Collections.singletonMap(Offset.PARTITION, null)))
                .isTrue();
        for (Map<String, ?> offset :
                List.<Map<String, ?>>of(
                        Map.of("ordinal", -1),
                        Map.of("checkpoint", ""),
                        Map.of("checkpoint", "AQ", "ordinal", 7.5),
                        Map.of("checkpoint", "AQ", "ordnial", 7))) {
            assertThatThrownBy(() ->
                            connector.alterOffsets(settings(), Map.of(Offset.PARTITION, offset)))
                    .isInstanceOf(ConnectException.class);
        }
    }
}
