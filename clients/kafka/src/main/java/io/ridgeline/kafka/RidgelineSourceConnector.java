package io.ridgeline.kafka;

import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.RidgelineException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.config.Config;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.connect.connector.Task;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.source.ExactlyOnceSupport;
import org.apache.kafka.connect.source.SourceConnector;

/// Publishes events to Kafka. It ignores `tasks.max` and runs one task, since one reader keeps the
/// order. `docs/reference/kafka-connector.md` describes its settings and records.
public final class RidgelineSourceConnector extends SourceConnector {
    private static final Duration VALIDATION_TIMEOUT = Duration.ofSeconds(5);

    private Map<String, String> settings = Map.of();

    /// Called by Kafka Connect.
    public RidgelineSourceConnector() {}

    static String release() {
        return Objects.requireNonNullElse(
                RidgelineSourceConnector.class.getPackage().getImplementationVersion(), "unknown");
    }

    @Override
    public String version() {
        return release();
    }

    @Override
    public ConfigDef config() {
        return Settings.definition();
    }

    /// Checks each setting, and then asks the cluster whether it accepts the login and the group.
    @Override
    public Config validate(Map<String, String> given) {
        ValidationErrors problems = SettingsCheck.of(given);
        if (problems.isEmpty()) {
            checkCluster(new Settings(given), problems);
        }
        return problems.toConfig();
    }

    private static void checkCluster(Settings settings, ValidationErrors problems) {
        try (RidgelineClient client =
                settings.client()
                        .timeout(VALIDATION_TIMEOUT)
                        .readTimeout(VALIDATION_TIMEOUT)
                        .build()) {
            new RetentionHold(client, settings).check();
        } catch (RidgelineException e) {
            problems.add(
                    switch (e.code()) {
                        case UNAUTHENTICATED, PERMISSION_DENIED -> Settings.TOKEN;
                        default -> Settings.SERVERS;
                    },
                    e.getMessage());
        } catch (ConnectException e) {
            problems.add(Settings.GROUP, e.getMessage());
        }
    }

    @Override
    public ExactlyOnceSupport exactlyOnceSupport(Map<String, String> given) {
        return ExactlyOnceSupport.SUPPORTED;
    }

    /// Refuses an offset that the task could not start from. Connect passes null to delete one.
    @Override
    public boolean alterOffsets(
            Map<String, String> given, Map<Map<String, ?>, Map<String, ?>> offsets) {
        offsets.forEach((partition, offset) -> {
            if (offset != null && !Offset.PARTITION.equals(partition)) {
                throw new ConnectException(
                        "the partition is %s, expected {\"source\":\"all\"}".formatted(partition));
            } else if (offset != null) {
                Offset.parse(offset);
            }
        });
        return true;
    }

    @Override
    public void start(Map<String, String> given) {
        settings = given;
    }

    @Override
    public Class<? extends Task> taskClass() {
        return RidgelineSourceTask.class;
    }

    @Override
    public List<Map<String, String>> taskConfigs(int tasksMax) {
        return List.of(settings);
    }

    @Override
    public void stop() {}
}
