package io.ridgeline.client.typed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ridgeline.api.forms.ReservedNames;
import io.ridgeline.client.Correlation;
import io.ridgeline.client.EventData;
import io.ridgeline.client.GroupHandler;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.StoredEvents;
import io.ridgeline.client.fake.FakeServer;
import io.ridgeline.client.fake.InMemoryEventStore;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

/// Typed handlers and the notices of erasures.
class ErasureNoticesTest {
    /// No test sends anything to it.
    private static final FakeServer SERVER = new FakeServer(new InMemoryEventStore(), "a");

    private static final RidgelineClient CLIENT = RidgelineClient.connect(SERVER.address());

    sealed interface UserEvent {}

    record Registered(String name) implements UserEvent {}

    private final TypedEvents<UserEvent> events = TypedClient.of(CLIENT).events(UserEvent.class);
    private final RecordedEvent registered = stored("Registered", "{\"name\":\"ann\"}");
    private final RecordedEvent placeholder = stored(ReservedNames.SKIPPED_TYPE, "");
    private final RecordedEvent notice =
            stored(ReservedNames.NOTICE_TYPE, "{\"stream\":\"s\",\"versions\":[[0,0]]}");
    private final List<Object> seen = new ArrayList<>();

    @AfterAll
    static void close() {
        CLIENT.close();
        SERVER.close();
    }

    private static RecordedEvent stored(String type, String json) {
        return StoredEvents.of(EventData.json(type, json));
    }

    @Test
    void subscriptionsAndGroupsGetThemBetweenTheirRecords() throws Exception {
        List<RecordedEvent> all = List.of(registered, placeholder, notice);
        events.forSubscription((event, _) -> seen.add(event), seen::add).onEvents(all);
        GroupHandler group = events.forGroup((event, _) -> seen.add(event), seen::add);
        for (RecordedEvent each : all) {
            group.onEvent(each);
        }

        assertThat(seen)
                .containsExactly(new Registered("ann"), notice, new Registered("ann"), notice);
    }

    @Test
    void aNoticeIsTheCauseOfAppendsAndItsFailureReachesTheGroup() {
        GroupHandler group =
                events.forGroup(
                        (event, _) -> seen.add(event),
                        _ -> {
                            byte[] metadata =
                                    Correlation.addTo(EventData.json("T", "{}")).metadata();
                            throw new IOException(new String(metadata, StandardCharsets.UTF_8));
                        });

        assertThatThrownBy(() -> group.onEvent(notice))
                .isInstanceOf(IOException.class)
                .hasMessageContaining(notice.id().toString());
    }

    @Test
    void aHandlerThatTakesNoneLogsAWarning() {
        Logger log = Logger.getLogger(TypedHandler.class.getName());
        List<String> warnings = new ArrayList<>();
        log.setFilter(line -> !warnings.add(line.getMessage()));
        try {
            events.forSubscription((event, _) -> seen.add(event)).onEvent(notice);
        } finally {
            log.setFilter(null);
        }

        assertThat(seen).isEmpty();
        assertThat(warnings).singleElement().asString().contains("forGroup", "erasure");
    }
}
