package io.ridgeline.it.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.client.ErrorCode;
import io.ridgeline.client.GroupMember;
import io.ridgeline.client.ParkedSelection;
import io.ridgeline.client.Position;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.RidgelineException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/// A group by event, whose members lose their connections without leaving, and park a tenth of the
/// events until the end. No event may be passed over.
final class JobQueue implements AutoCloseable {
    private static final String GROUP = "jobs";
    private static final int MEMBERS = 3;

    private final String addresses;
    private final List<RidgelineClient> members = new CopyOnWriteArrayList<>();
    private final Set<UUID> handled = ConcurrentHashMap.newKeySet();
    private volatile boolean isRepaired;

    JobQueue(String addresses) {
        this.addresses = addresses;
        for (int i = 0; i < MEMBERS; i++) {
            members.add(join());
        }
    }

    private RidgelineClient join() {
        RidgelineClient client = RidgelineClient.connect(addresses);
        client.group(GROUP)
                .byEvent()
                .attempts(2)
                .concurrency(4)
                .listener(new GroupMember.Listener() {})
                .start(this::handle);
        return client;
    }

    private void handle(RecordedEvent event) throws InterruptedException {
        Thread.sleep(5);
        if (!isRepaired && event.version() % 10 == 3) {
            throw new IllegalStateException("not yet");
        }
        handled.add(event.id());
    }

    void replaceMember(Random random) {
        int victim = random.nextInt(MEMBERS);
        members.get(victim).close();
        members.set(victim, join());
    }

    /// Retries the parked events, and waits for all.
    ///
    /// @return false if another one was parked meanwhile
    boolean drain(RidgelineClient client, Duration patience) {
        isRepaired = true;
        client.groups().retry(GROUP, ParkedSelection.ALL);
        try {
            client.group(GROUP).await(Position.START, patience);
            return true;
        } catch (RidgelineException e) {
            if (e.code() != ErrorCode.GROUP_BLOCKED) {
                throw e;
            }
            return false;
        }
    }

    void requireHandled(Collection<UUID> acknowledged) {
        assertThat(acknowledged)
                .filteredOn(id -> !handled.contains(id))
                .as("events that the work queue has passed over")
                .isEmpty();
    }

    @Override
    public void close() {
        members.forEach(RidgelineClient::close);
    }
}
