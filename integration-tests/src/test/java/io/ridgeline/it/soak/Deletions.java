package io.ridgeline.it.soak;

import static io.ridgeline.it.soak.Activities.persistently;
import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.client.Erase;
import io.ridgeline.client.EventData;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RetentionRule;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Random;

/// Writes streams beside the [Ledger], and removes their events in each way: by a rule of
/// retention, by trims and tombstones, and by erasures.
final class Deletions implements AutoCloseable {
    /// Every event that is erased contains this text, and no other.
    static final String SECRET = "born-on-the-29th-of-February";

    private static final int SESSIONS = 50;
    private static final int SESSION_EVENTS = 5;

    /// Customers wait for their erasure, so that it also meets packed segments and backups.
    private static final int WAITING_CUSTOMERS = 8;

    private final RidgelineClient client;
    private final int[] sessionLengths = new int[SESSIONS];
    private final Deque<String> customers = new ArrayDeque<>();
    private int customerCount;
    private int draftCount;

    Deletions(Endpoints endpoints, Activities activities) throws Exception {
        client = endpoints.connect();
        persistently(() ->
                client.retention()
                        .set(RetentionRule.ofPrefix("session-").withMaxCount(SESSION_EVENTS)));
        activities.repeat("event that expires", Duration.ofMillis(200), this::touchSession);
        activities.repeat("trim and tombstone", Duration.ofSeconds(2), _ -> discardDraft());
        activities.repeat("erasure", Duration.ofSeconds(45), _ -> replaceCustomer());
    }

    private void append(String stream, EventData event) throws Exception {
        persistently(client.append(stream).event(event)::send);
    }

    private List<RecordedEvent> read(String stream) throws Exception {
        return persistently(
                () -> client.read(Source.stream(stream)).linearizable().stream().toList());
    }

    private void touchSession(Random random) throws Exception {
        int session = random.nextInt(SESSIONS);
        append("session-" + session, EventData.json("Touched", "{}"));
        int length = ++sessionLengths[session];
        assertThat(read("session-" + session))
                .as("the events that retention has left of session-%d", session)
                .hasSizeGreaterThanOrEqualTo(Math.min(length, SESSION_EVENTS));
    }

    private void discardDraft() throws Exception {
        String stream = "draft-" + draftCount++;
        for (int i = 0; i < 3; i++) {
            append(stream, EventData.json("Edited", "{}"));
        }
        persistently(client.trim(stream).keepLast(1)::send);
        assertThat(read(stream)).as(stream).map(RecordedEvent::version).containsExactly(2L);
        Activities.await(
                "the tombstone of " + stream,
                () -> {
                    if (client.isDeleted(stream, "")) {
                        return true;
                    }
                    client.trim(stream).tombstone().send();
                    return false;
                });
    }

    private void replaceCustomer() throws Exception {
        String customer = "customer-" + customerCount++;
        append(
                customer,
                EventData.json("Registered", "\"" + SECRET + "\"").withTag("customer", customer));
        customers.add(customer);
        if (customers.size() > WAITING_CUSTOMERS) {
            erase(customers.remove());
            awaitReceipt();
        }
    }

    private void erase(String customer) throws Exception {
        assertThat(read(customer)).as(customer).singleElement().matches(event -> !event.isErased());
        Erase erase =
                customer.hashCode() % 2 == 0
                        ? Erase.stream(customer)
                        : Erase.tag("customer", customer);
        persistently(() -> client.erasures().erase(erase.withId(customer)));
        assertThat(read(customer)).as(customer).singleElement().matches(RecordedEvent::isErased);
    }

    private void awaitReceipt() throws Exception {
        Activities.await(
                "the receipt of an erasure", () -> client.erasures().receipt().isFinished());
    }

    /// Erases the remaining customers, and requires that retention has caught up. Call it once the
    /// activities have ended.
    void finish() throws Exception {
        while (!customers.isEmpty()) {
            erase(customers.remove());
        }
        awaitReceipt();
        for (int session = 0; session < SESSIONS; session++) {
            String stream = "session-" + session;
            int kept = Math.min(sessionLengths[session], SESSION_EVENTS);
            Activities.await("retention in " + stream, () -> read(stream).size() == kept);
        }
    }

    @Override
    public void close() {
        client.close();
    }
}
