package io.ridgeline.kafka;

import static org.apache.kafka.common.config.ConfigDef.Importance.HIGH;
import static org.apache.kafka.common.config.ConfigDef.Importance.LOW;
import static org.apache.kafka.common.config.ConfigDef.Importance.MEDIUM;
import static org.apache.kafka.common.config.ConfigDef.NO_DEFAULT_VALUE;

import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import io.ridgeline.client.SubscriptionBuilder;
import io.ridgeline.client.Tag;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Range;
import org.apache.kafka.common.config.ConfigDef.ValidString;
import org.apache.kafka.common.config.ConfigValue;
import org.apache.kafka.common.config.types.Password;
import org.jspecify.annotations.Nullable;

/// The settings of a connector. Each method throws [IllegalArgumentException] for a wrong value;
/// [SettingsCheck] calls them all.
final class Settings {
    static final String PREFIX = "ridgeline.";
    static final String SERVERS = "ridgeline.servers";
    static final String TOKEN = "ridgeline.token";
    static final String TLS = "ridgeline.tls.enabled";
    static final String TLS_CA = "ridgeline.tls.ca";
    static final String TLS_CERTIFICATE = "ridgeline.tls.certificate";
    static final String TLS_KEY = "ridgeline.tls.key";
    static final String GROUP = "ridgeline.group";
    static final String STREAM_PREFIXES = "ridgeline.stream.prefixes";
    static final String TYPES = "ridgeline.types";
    static final String TAGS = "ridgeline.tags";
    static final String START = "ridgeline.start";
    static final String ON_TRIMMED = "ridgeline.on.trimmed";
    static final String TOPIC = "ridgeline.topic";
    static final String FORMAT = "ridgeline.format";
    static final String RECORD_BYTES_MAX = "ridgeline.record.max.bytes";
    static final String ERASURE_TOPIC = "ridgeline.erasure.topic";
    static final String HEARTBEAT_TOPIC = "ridgeline.heartbeat.topic";
    static final String HEARTBEAT_INTERVAL = "ridgeline.heartbeat.interval.ms";

    /// The default of a producer's `max.request.size`, and just below that of a broker.
    private static final int RECORD_BYTES_DEFAULT = 1 << 20;

    private final Map<String, String> given;
    private final Map<String, ConfigValue> values;

    Settings(Map<String, String> given) {
        this.given = given;
        values = definition().validateAll(given);
    }

    static ConfigDef definition() {
        return new ConfigDef()
                .define(
                        SERVERS,
                        ConfigDef.Type.STRING,
                        NO_DEFAULT_VALUE,
                        new ConfigDef.NonEmptyString(),
                        HIGH,
                        "HOST:PORT of some nodes, separated by commas.")
                .define(
                        TOKEN,
                        ConfigDef.Type.PASSWORD,
                        null,
                        HIGH,
                        "The login of a user with the role reader.")
                .define(
                        TLS,
                        ConfigDef.Type.BOOLEAN,
                        false,
                        MEDIUM,
                        "Whether to encrypt connections. Each of the files implies it.")
                .define(
                        TLS_CA,
                        ConfigDef.Type.STRING,
                        "",
                        MEDIUM,
                        "A PEM file with the certificate of a private authority.")
                .define(
                        TLS_CERTIFICATE,
                        ConfigDef.Type.STRING,
                        "",
                        LOW,
                        "A PEM file with a client certificate.")
                .define(
                        TLS_KEY,
                        ConfigDef.Type.STRING,
                        "",
                        LOW,
                        "A PEM file with its private key, unless the certificate's file has it.")
                .define(
                        GROUP,
                        ConfigDef.Type.STRING,
                        "",
                        MEDIUM,
                        "The group that holds back retention and shows the lag. Default: kafka- and the connector's name.")
                .define(
                        STREAM_PREFIXES,
                        ConfigDef.Type.LIST,
                        "",
                        MEDIUM,
                        "Only streams with one of these prefixes.")
                .define(
                        TYPES,
                        ConfigDef.Type.LIST,
                        "",
                        MEDIUM,
                        "Only events with one of these types.")
                .define(
                        TAGS,
                        ConfigDef.Type.LIST,
                        "",
                        LOW,
                        "Only events with all of these tags, as KEY=VALUE.")
                .define(
                        START,
                        ConfigDef.Type.STRING,
                        "start",
                        MEDIUM,
                        "The place at which a connector without an offset begins: start, end, or a time such as 2027-01-01T12:00:00Z.")
                .define(
                        ON_TRIMMED,
                        ConfigDef.Type.STRING,
                        "fail",
                        ValidString.in("fail", "skip"),
                        MEDIUM,
                        "The treatment of an event that was trimmed before it reached Kafka: fail or skip.")
                .define(
                        TOPIC,
                        ConfigDef.Type.STRING,
                        NO_DEFAULT_VALUE,
                        new ConfigDef.NonEmptyString(),
                        HIGH,
                        "The topic. After a fixed beginning, it may contain {category} and {type}.")
                .define(
                        FORMAT,
                        ConfigDef.Type.STRING,
                        "data",
                        ValidString.in("data", "cloudevents"),
                        HIGH,
                        "The value of a record: data for the event's data, or cloudevents.")
                .define(
                        RECORD_BYTES_MAX,
                        ConfigDef.Type.INT,
                        RECORD_BYTES_DEFAULT,
                        Range.atLeast(1_024),
                        LOW,
                        "The size of the largest record that the producer and the topics accept.")
                .define(
                        ERASURE_TOPIC,
                        ConfigDef.Type.STRING,
                        "",
                        MEDIUM,
                        "The topic for notices of erasures. Default: none are sent.")
                .define(
                        HEARTBEAT_TOPIC,
                        ConfigDef.Type.STRING,
                        "",
                        LOW,
                        "The topic for records that move the offset while no event matches. Default: none are sent.")
                .define(
                        HEARTBEAT_INTERVAL,
                        ConfigDef.Type.LONG,
                        60_000,
                        Range.between(100, 86_400_000),
                        LOW,
                        "The time between two heartbeats.");
    }

    List<ConfigValue> parsed() {
        return List.copyOf(values.values());
    }

    private @Nullable Object value(String key) {
        return Objects.requireNonNull(values.get(key)).value();
    }

    /// {@return a setting; empty if it is not set}
    String text(String key) {
        return Objects.toString(value(key), "");
    }

    List<String> list(String key) {
        List<String> items =
                value(key) instanceof List<?> list
                        ? list.stream().map(String::valueOf).toList()
                        : List.of();
        require(!items.contains(""), "has an empty item, which would select everything or nothing");
        return items;
    }

    String connectorName() {
        return given.getOrDefault("name", "");
    }

    String group() {
        String name = text(GROUP).isEmpty() ? "kafka-" + connectorName() : text(GROUP);
        require(
                name.matches("[A-Za-z0-9][A-Za-z0-9._-]{0,99}"),
                "'%s' is not the name of a group; set one of up to 100 letters, digits, '.', '_' and '-'"
                        .formatted(name));
        return name;
    }

    List<Tag> tags() {
        return list(TAGS).stream()
                .map(tag -> {
                    int equals = tag.indexOf('=');
                    require(equals > 0, "'%s' is not KEY=VALUE".formatted(tag));
                    return new Tag(tag.substring(0, equals), tag.substring(equals + 1));
                })
                .toList();
    }

    /// {@return a subscription to the selected events}
    SubscriptionBuilder subscription(RidgelineClient client) {
        SubscriptionBuilder events = client.subscribe(Source.all()).name(group());
        list(STREAM_PREFIXES).forEach(events::streamPrefix);
        list(TYPES).forEach(events::type);
        tags().forEach(tag -> events.tag(tag.key(), tag.value()));
        return events;
    }

    boolean startsAtEnd() {
        return text(START).equals("end");
    }

    /// {@return null unless the start is a time}
    @Nullable Instant startTime() {
        try {
            return startsAtEnd() || text(START).equals("start")
                    ? null
                    : OffsetDateTime.parse(text(START)).toInstant();
        } catch (DateTimeParseException e) {
            throw new IllegalArgumentException(
                    "is '%s', expected start, end, or a time such as 2027-01-01T12:00:00Z"
                            .formatted(text(START)),
                    e);
        }
    }

    boolean failsOnTrimmed() {
        return !text(ON_TRIMMED).equals("skip");
    }

    boolean sendsCloudEvents() {
        return text(FORMAT).equals("cloudevents");
    }

    int recordBytesMax() {
        return value(RECORD_BYTES_MAX) instanceof Integer bytes ? bytes : RECORD_BYTES_DEFAULT;
    }

    Duration heartbeatInterval() {
        return Duration.ofMillis(
                value(HEARTBEAT_INTERVAL) instanceof Long millis ? millis : 60_000);
    }

    /// {@return null without a login}
    @Nullable String token() {
        String token = value(TOKEN) instanceof Password secret ? secret.value().strip() : "";
        // The libraries below would print a header that they refuse.
        require(token.matches("[!-~]*"), "has spaces, line breaks or characters beyond ASCII");
        return token.isEmpty() ? null : token;
    }

    RidgelineClient.Builder client() {
        RidgelineClient.Builder builder =
                RidgelineClient.builder().servers(text(SERVERS)).userAgent("ridgeline-kafka");
        String token = token();
        if (token != null) {
            builder.token(token);
        }
        if (Boolean.TRUE.equals(value(TLS))) {
            builder.tls();
        }
        Path authority = file(TLS_CA);
        if (authority != null) {
            builder.tls(authority);
        }
        Path certificate = file(TLS_CERTIFICATE);
        return certificate == null
                ? builder
                : builder.certificate(certificate, Objects.requireNonNull(keyFile()));
    }

    /// {@return null if it is not set}
    @Nullable Path file(String key) {
        return text(key).isEmpty() ? null : Path.of(text(key));
    }

    /// {@return null without a client certificate}
    @Nullable Path keyFile() {
        Path certificate = file(TLS_CERTIFICATE);
        require(
                certificate != null || file(TLS_KEY) == null,
                "is missing, although " + TLS_KEY + " is set");
        return file(TLS_KEY) == null ? certificate : file(TLS_KEY);
    }

    static void require(boolean holds, String problem) {
        if (!holds) {
            throw new IllegalArgumentException(problem);
        }
    }
}
