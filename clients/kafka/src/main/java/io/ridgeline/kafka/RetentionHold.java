package io.ridgeline.kafka;

import io.ridgeline.api.forms.Prefixes;
import io.ridgeline.client.ErrorCode;
import io.ridgeline.client.EventHandler;
import io.ridgeline.client.Group;
import io.ridgeline.client.GroupStart;
import io.ridgeline.client.GroupStatus;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.RidgelineException;
import io.ridgeline.client.Subscription;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.connect.errors.ConnectException;
import org.jspecify.annotations.Nullable;

/// The group of a connector. It has no members: its checkpoint follows the offset that Connect has
/// stored, so retention keeps the events that are not in Kafka yet. All methods block.
final class RetentionHold {
    /// Names the connector, so that none moves the group of another reader.
    static final String OWNER_LABEL = "kafka-connect";

    /// The place that the start `end` had at the first start. Connect stores no offset before the
    /// first record, and a task that looked for the end again would miss the events in between.
    private static final String END_LABEL = "kafka-connect.end";

    private final RidgelineClient client;
    private final Settings settings;

    RetentionHold(RidgelineClient client, Settings settings) {
        this.client = client;
        this.settings = settings;
    }

    /// {@return the labels of the group; null if it does not exist}
    ///
    /// @throws ConnectException if it belongs to another reader, or selects other events
    @Nullable Map<String, String> check() {
        GroupStatus group;
        try {
            group = client.groups().status(settings.group());
        } catch (RidgelineException e) {
            if (e.code() == ErrorCode.NOT_FOUND) {
                return null;
            }
            throw e;
        }
        if (!settings.connectorName().equals(group.labels().get(OWNER_LABEL))) {
            throw new ConnectException(
                    "group %s belongs to another reader; set another name in %s"
                            .formatted(group.name(), Settings.GROUP));
        } else if (!hasSameFilter(group)) {
            throw new ConnectException(
                    "group %1$s has the connector's earlier filter; set a new name in %2$s, and once the task runs, delete the old group with 'ridgeline group delete %1$s'"
                            .formatted(group.name(), Settings.GROUP));
        }
        return group.labels();
    }

    private boolean hasSameFilter(GroupStatus group) {
        List<String> given = settings.list(Settings.STREAM_PREFIXES);
        Set<String> stored = Set.copyOf(group.streamPrefixes());
        return (stored.equals(Set.copyOf(given))
                        || stored.equals(Set.copyOf(Prefixes.beginningsOf(given))))
                && Set.copyOf(group.types()).equals(Set.copyOf(settings.list(Settings.TYPES)))
                && Set.copyOf(group.tags()).equals(Set.copyOf(settings.tags()));
    }

    /// Creates the group unless it exists.
    ///
    /// @param stored Connect's offset; null before the first record
    /// @return the place at which to subscribe; null to begin at the first event or at a time
    @Nullable Offset open(@Nullable Offset stored) throws InterruptedException {
        Map<String, String> labels = check();
        if (stored == null && settings.startsAtEnd()) {
            String end = labels == null ? null : labels.get(END_LABEL);
            if (end == null) {
                end = presentEnd();
                definition().label(END_LABEL, end).from(GroupStart.atCheckpoint(end)).create();
            }
            return new Offset(end, -1);
        } else if (labels == null) {
            definition().from(startAt(stored)).create();
        }
        return stored;
    }

    private Group definition() {
        Group group = client.group(settings.group()).label(OWNER_LABEL, settings.connectorName());
        settings.list(Settings.STREAM_PREFIXES).forEach(group::streamPrefix);
        settings.list(Settings.TYPES).forEach(group::type);
        settings.tags().forEach(tag -> group.tag(tag.key(), tag.value()));
        return group;
    }

    private GroupStart startAt(@Nullable Offset stored) {
        Instant time = settings.startTime();
        return stored != null
                ? stored.toGroupStart()
                : time != null ? GroupStart.at(time) : GroupStart.START;
    }

    private String presentEnd() throws InterruptedException {
        CompletableFuture<String> end = new CompletableFuture<>();
        EventHandler first =
                new EventHandler() {
                    @Override
                    public void onEvent(RecordedEvent event) {}

                    @Override
                    public void onOpaqueCheckpoint(String checkpoint) {
                        end.complete(checkpoint);
                    }
                };
        try (Subscription subscription = settings.subscription(client).fromEnd().start(first)) {
            CompletableFuture.anyOf(end, subscription.done()).get();
            return Objects.requireNonNull(end.getNow(null), "the subscription has ended");
        } catch (ExecutionException e) {
            throw e.getCause() instanceof RidgelineException known
                    ? known
                    : new ConnectException(e.getCause());
        }
    }

    /// Creates the group again if it was deleted.
    void advance(Offset stored) throws InterruptedException {
        if (stored.checkpoint().isEmpty()) {
            // The offset of the next record has one.
            return;
        }
        try {
            client.groups().advance(settings.group(), stored.checkpoint());
        } catch (RidgelineException e) {
            if (e.code() != ErrorCode.NOT_FOUND) {
                throw e;
            }
            open(stored);
        }
    }
}
