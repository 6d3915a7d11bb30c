package io.ridgeline.runtime.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ridgeline.runtime.provider.ProviderKind;
import io.ridgeline.spi.config.ConfigKey;
import io.ridgeline.spi.config.ConfigurationException;
import io.ridgeline.spi.config.ProviderConfig;
import io.ridgeline.spi.storage.EventStorageProvider;
import io.smallrye.config.PropertiesConfigSource;
import io.smallrye.config.SmallRyeConfigBuilder;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class NodeConfigurationTest {
    private static NodeConfiguration of(Map<String, String> file, Map<String, String> environment) {
        return NodeConfiguration.of(
                new SmallRyeConfigBuilder()
                        .addDefaultInterceptors()
                        .withSources(new PropertiesConfigSource(file, "conf/test.properties", 200))
                        .build(),
                environment);
    }

    private static ConfigSetting value(NodeConfiguration configuration, String key) {
        return configuration.settings().stream()
                .filter(each -> each.key().equals(key))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void everyRequiredKeyHasADefault() {
        NodeConfiguration configuration = of(Map.of(), Map.of());
        assertThat(configuration.values().partitions()).isEqualTo(32);
        assertThat(configuration.values().timings().writeTimeout())
                .isEqualTo(Duration.ofSeconds(5));
        assertThat(configuration.settings()).allMatch(each -> each.source().equals("default"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "1500ms     | PT1.5S  | PT1.5S",
                "1.5s       | PT1.5S  | PT1.5S",
                "`30 s `    | PT30S   | PT30S",
                "30S        | PT30S   | PT30S",
                "30 seconds | PT30S   | PT30S",
                "2 min      | PT2M    | PT2M",
                "1m30s      | PT1M30S | PT1M30S",
                "PT1M30S    | PT1M30S | PT1M30S",
                "1d         | PT24H   | PT24H",
                "P1D        | PT24H   | PT24H",
                // Ages such as pack-after are a provider's, where these may mean days and months.
                "30         | PT30S   |",
                "2M         | PT2M    |",
                "1m30       |         |",
                "1,5s       |         |",
                "1mo        |         |",
                "00:30      |         |",
                "30s # slow |         |",
                "99999999999999999999d | |"
            })
    void nodesAndProvidersAgreeOnDurationsOrRefuseThem(
            String text, @Nullable Duration ofNode, @Nullable Duration ofProvider) {
        String key = "ridgeline.retention.interval";
        meansOrIsRefused(
                () -> of(Map.of(key, text), Map.of()).values().retention().interval(),
                ofNode,
                key,
                "a duration such as");
        meansOrIsRefused(
                () -> provider(text).duration("value"),
                ofProvider,
                "p.value",
                "a duration such as");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "16777216   | 16777216",
                "16M        | 16777216",
                "16m        | 16777216",
                "16MB       | 16777216",
                "16Mi       | 16777216",
                "`16 MiB `  | 16777216",
                "1.5G       | 1610612736",
                "16.777     |",
                "1,5G       |",
                "16 Mbit    |",
                "-16M       |",
                "16M # fast |",
                "99999999T  |"
            })
    void nodesAndProvidersAgreeOnSizesOrRefuseThem(String text, @Nullable Long bytes) {
        String key = "ridgeline.limits.copy-rate";
        meansOrIsRefused(
                () -> of(Map.of(key, text), Map.of()).values().limits().copyRate().asLongValue(),
                bytes,
                key,
                " size");
        meansOrIsRefused(() -> provider(text).memorySize("value"), bytes, "p.value", "a size");
    }

    private static ProviderConfig provider(String value) {
        return new ProviderConfig(
                "p", List.of(new ConfigKey("value", value, "A value.")), Map.of());
    }

    private static void meansOrIsRefused(
            Supplier<Object> parse, @Nullable Object meaning, String key, String cause) {
        if (meaning == null) {
            assertThatThrownBy(parse::get)
                    .isInstanceOf(ConfigurationException.class)
                    .hasMessageContainingAll(key, cause);
        } else {
            assertThat(parse.get()).isEqualTo(meaning);
        }
    }

    @Test
    void everySettingNamesItsSource() {
        NodeConfiguration configuration =
                of(
                        Map.of("ridgeline.port", "1", "ridgeline.node", "a"),
                        Map.of("RIDGELINE_PORT", "2", "RIDGELINE_HEAP", "1g", "PATH", "/bin"));
        assertThat(value(configuration, "ridgeline.port"))
                .isEqualTo(new ConfigSetting("ridgeline.port", "2", "RIDGELINE_PORT"));
        assertThat(value(configuration, "ridgeline.node"))
                .isEqualTo(new ConfigSetting("ridgeline.node", "a", "conf/test.properties"));
        assertThat(configuration.values().port()).isEqualTo(2);
    }

    @Test
    void theDefaultsCauseNoWarning() {
        assertThat(of(Map.of("ridgeline.port", "1"), Map.of()).warnings()).isEmpty();
    }

    @Test
    void everySwitchRefusesAWordThatIsNeitherTrueNorFalse() {
        List<String> switches =
                of(Map.of(), Map.of()).settings().stream()
                        .filter(each -> each.value().matches("true|false"))
                        .map(ConfigSetting::key)
                        // A plugin parses its keys when it is created, with the same parser.
                        .filter(key -> !key.startsWith("ridgeline.topology."))
                        .toList();
        assertThat(switches).contains("ridgeline.http.enabled", "ridgeline.insecure");
        for (String key : switches) {
            assertThatThrownBy(() -> of(Map.of(key, "ture"), Map.of()))
                    .isInstanceOf(ConfigurationException.class)
                    .hasMessageContainingAll(key, "ture", "true or false");
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "true # for the shop | true",
                "false # for now     | false",
                "\"true\"            | true",
                "'On'                | true",
                "`YES `              | true",
                "1                   | true",
                "disabled            | false",
                "0                   | false"
            })
    void aSwitchMeansWhatItsWriterMeant(String text, boolean expected) {
        NodeConfiguration configuration = of(Map.of("ridgeline.http.enabled", text), Map.of());

        assertThat(configuration.values().http().enabled()).isEqualTo(expected);
        assertThat(configuration.warnings()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {"/srv # SSD | a comment", "\"/srv\" | quotes", "`/srv ` | white space"})
    void aTextKeepsItsLiteralMeaningWithAWarning(String text, String cause) {
        NodeConfiguration configuration = of(Map.of("ridgeline.data", text), Map.of());

        assertThat(configuration.values().data()).isEqualTo(text);
        assertThat(configuration.warnings())
                .singleElement()
                .asString()
                .contains("ridgeline.data", "conf/test.properties", cause)
                .doesNotContain("/srv");
    }

    @ParameterizedTest
    @ValueSource(strings = {"ridgeline.data", "ridgeline.port", "ridgeline.http.enabled"})
    void anEmptyValueIsRefusedWithItsKey(String key) {
        assertThatThrownBy(() -> of(Map.of(key, ""), Map.of()))
                .isInstanceOf(ConfigurationException.class)
                .hasMessageStartingWith(key + " = \"\"")
                .hasMessageNotContaining("SRCFG");
    }

    @Test
    void aProviderReceivesOnlyItsOwnKeys() {
        NodeConfiguration configuration =
                of(
                        Map.of("ridgeline.storage.file.segment-size", "16M"),
                        Map.of("RIDGELINE_STORAGE_FILE_CACHE_SIZE", "1M"));
        assertThat(
                        configuration
                                .provider(ProviderKind.STORAGE, EventStorageProvider.class)
                                .call((_, context) -> context)
                                .config()
                                .memorySize("segment-size"))
                .isEqualTo(16 << 20);
        assertThat(
                        configuration
                                .provider(ProviderKind.STORAGE, EventStorageProvider.class)
                                .call((_, context) -> context)
                                .config()
                                .memorySize("cache-size"))
                .isEqualTo(1 << 20);
    }

    @Test
    void secretsAreMasked() {
        assertThat(ConfigSetting.of("ridgeline.storage.x.password", "1234", "s").value())
                .isEqualTo("********");
        assertThat(ConfigSetting.of("ridgeline.storage.x.password", "", "s").value()).isEmpty();
        assertThat(ConfigSetting.of("ridgeline.auth.users", "conf/users", "s").value())
                .isEqualTo("conf/users");
    }

    @ParameterizedTest
    @CsvSource({
        "jdbc:postgresql://db/r?user=u&password=1234&ssl=true, jdbc:postgresql://db/r?user=u&password=********&ssl=true",
        "https://u:1234@login.example.org/keys, https://u:********@login.example.org/keys",
        "jdbc:postgresql://db:5432/r, jdbc:postgresql://db:5432/r"
    })
    void secretsInAddressesAreMasked(String address, String masked) {
        assertThat(ConfigSetting.of("ridgeline.storage.x.url", address, "s").value())
                .isEqualTo(masked);
    }

    @Nested
    class Refuses {
        private void refuses(String key, String value, String... parts) {
            assertThatThrownBy(() -> of(Map.of(key, value), Map.of()))
                    .isInstanceOf(ConfigurationException.class)
                    .message()
                    .contains(parts)
                    .contains(key, value)
                    .doesNotContain("\n");
        }

        @ParameterizedTest
        @CsvSource({
            "ridgeline.partitons,ridgeline.partitions",
            "ridgeline.limits.event-byte,ridgeline.limits.event-bytes",
            "ridgeline.storage.file.segment-sizes,ridgeline.storage.file.segment-size",
            "ridgeline.storge.type,ridgeline.storage.type"
        })
        void anUnknownKeyAndSuggestsTheClosestOne(String key, String nearest) {
            refuses(key, "17", "did you mean " + nearest + "?");
        }

        @Test
        void anUnknownVariableWithoutShowingItsSecret() {
            assertThatThrownBy(() -> of(Map.of(), Map.of("RIDGELINE_DB_PASSWORD", "1234")))
                    .hasMessageContaining("RIDGELINE_DB_PASSWORD")
                    .message()
                    .doesNotContain("1234");
        }

        @ParameterizedTest
        @CsvSource({
            "ridgeline.tls.key,node.key,ridgeline.tls.certificate",
            "ridgeline.tls.client-ca,ca.pem,ridgeline.tls.certificate",
            "ridgeline.tls.certificate,node.crt,private key",
            "ridgeline.tls.reload,0s,at least 1s",
            "ridgeline.auth.jwt.keys,keys.json,ridgeline.auth.jwt.issuer"
        })
        void incompleteSecurity(String key, String value, String expected) {
            assertThatThrownBy(() -> of(Map.of(key, value), Map.of()))
                    .isInstanceOf(ConfigurationException.class)
                    .hasMessageContaining(expected);
        }

        @Test
        void anUnknownVariable() {
            assertThatThrownBy(() -> of(Map.of(), Map.of("RIDGELINE_STORAGE_FILE_SEGMENT", "1")))
                    .isInstanceOf(ConfigurationException.class)
                    .hasMessageContaining("RIDGELINE_STORAGE_FILE_SEGMENT = \"1\"")
                    .hasMessageContaining("did you mean RIDGELINE_STORAGE_FILE_SEGMENT_SIZE?");
        }

        @ParameterizedTest
        @CsvSource({
            "RIDGELINE_PROT,8081",
            "RIDGELINE_PORTS,8081",
            "RIDGELINE_SERVICE,ridgeline",
            "RIDGELINE_HOST_PORT,localhost:8080",
        })
        void aVariableThatOnlyResemblesAServiceLink(String name, String value) {
            assertThatThrownBy(() -> of(Map.of(), Map.of(name, value)))
                    .isInstanceOf(ConfigurationException.class)
                    .hasMessageContaining(name);
        }

        @ParameterizedTest
        @CsvSource({
            "ridgeline.port,many",
            "ridgeline.port,70000",
            "ridgeline.partitions,0",
            "ridgeline.buckets,few",
            "ridgeline.node,a b",
            "ridgeline.timings.write-timeout,soon",
            "ridgeline.timings.write-timeout,2h",
            "ridgeline.fault-tolerance.append-timeout,2m",
            "ridgeline.fault-tolerance.append-timeout,0s",
            "ridgeline.fault-tolerance.bound-timeout,6s",
            "ridgeline.fault-tolerance.retry-delay,501ms",
            "ridgeline.fault-tolerance.appends,0",
            "ridgeline.fault-tolerance.bounds,0",
            "ridgeline.fault-tolerance.circuit.requests,0",
            "ridgeline.fault-tolerance.circuit.failure-ratio,0",
            "ridgeline.fault-tolerance.circuit.failure-ratio,1.1",
            "ridgeline.fault-tolerance.circuit.failure-ratio,half",
            "ridgeline.fault-tolerance.circuit.delay,0s",
            "ridgeline.timings.detector,399ms",
            "ridgeline.timings.takeover,399ms",
            "ridgeline.limits.event-bytes,big",
            "ridgeline.limits.event-bytes,0",
            "ridgeline.log.level,LOUD"
        })
        void anInvalidValue(String key, String value) {
            assertThatThrownBy(() -> of(Map.of(key, value), Map.of()))
                    .isInstanceOf(ConfigurationException.class)
                    .hasMessageContaining(key)
                    .hasMessageContaining("expected");
        }

        @Test
        void anUnknownProviderAndListsTheOthers() {
            refuses("ridgeline.storage.type", "fil", "one of file", "did you mean file?");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"RIDGELINE", "RIDGELINE_STORAGE", "RIDGELINE_MANAGEMENT"})
    void serviceLinksOfKubernetesAreIgnored(String service) {
        Map<String, String> variables = new HashMap<>();
        variables.put(service + "_SERVICE_HOST", "10.96.14.2");
        variables.put(service + "_SERVICE_PORT", "8080");
        variables.put(service + "_SERVICE_PORT_GRPC", "8080");
        variables.put(service + "_PORT", "tcp://10.96.14.2:8080");
        variables.put(service + "_PORT_8080_TCP", "tcp://10.96.14.2:8080");
        variables.put(service + "_PORT_8080_TCP_PROTO", "tcp");
        variables.put(service + "_PORT_8080_TCP_PORT", "8080");
        variables.put(service + "_PORT_8080_TCP_ADDR", "10.96.14.2");
        variables.put(service + "_PORT_4002_UDP", "udp://10.96.14.2:4002");
        assertThat(of(Map.of(), variables).settings()).isEqualTo(of(Map.of(), Map.of()).settings());
    }
}
