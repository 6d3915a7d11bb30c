package io.ridgeline.pekko;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ridgeline.adapter.testing.TestCluster;
import io.ridgeline.client.EventData;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Props;
import org.apache.pekko.pattern.Patterns;
import org.apache.pekko.persistence.AbstractPersistentActor;
import org.apache.pekko.persistence.DeleteMessagesSuccess;
import org.apache.pekko.persistence.DeleteSnapshotsSuccess;
import org.apache.pekko.persistence.RecoveryCompleted;
import org.apache.pekko.persistence.SaveSnapshotSuccess;
import org.apache.pekko.persistence.SnapshotOffer;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import scala.Option;

/// Applications that share a cluster behave as if each had Pekko's own stores to itself.
@Timeout(120)
class SharedClusterIT {
    private final TestCluster cluster = TestCluster.ofSize(1);
    private final String id = UUID.randomUUID().toString();
    private final List<ActorSystem> systems = new ArrayList<>();

    enum Command {
        SNAPSHOT,
        DELETE_EVENTS,
        DELETE_SNAPSHOTS
    }

    /// Appends each string to its state. Brackets enclose the part that came from a snapshot.
    static final class Entity extends AbstractPersistentActor {
        private final String id;
        private final CompletableFuture<String> recovered;
        private String state = "";
        private ActorRef caller = getContext().getSystem().deadLetters();

        Entity(String id, CompletableFuture<String> recovered) {
            this.id = id;
            this.recovered = recovered;
        }

        @Override
        public String persistenceId() {
            return id;
        }

        @Override
        public Receive createReceiveRecover() {
            return receiveBuilder()
                    .match(SnapshotOffer.class, offer -> state = "[" + offer.snapshot() + "]")
                    .match(String.class, event -> state += event)
                    .match(RecoveryCompleted.class, done -> recovered.complete(state))
                    .build();
        }

        @Override
        public void onRecoveryFailure(Throwable cause, Option<Object> event) {
            recovered.complete(String.valueOf(cause.getMessage()));
        }

        @Override
        public Receive createReceive() {
            return receiveBuilder()
                    .match(SaveSnapshotSuccess.class, done -> answer())
                    .match(DeleteMessagesSuccess.class, done -> answer())
                    .match(DeleteSnapshotsSuccess.class, done -> answer())
                    .matchAny(this::handle)
                    .build();
        }

        private void handle(Object message) {
            caller = getSender();
            if (message == Command.SNAPSHOT) {
                saveSnapshot(state);
            } else if (message == Command.DELETE_EVENTS) {
                deleteMessages(lastSequenceNr());
            } else if (message == Command.DELETE_SNAPSHOTS) {
                deleteSnapshots(SnapshotSelectionCriteria.latest());
            } else {
                persist(
                        message,
                        event -> {
                            state += event;
                            answer();
                        });
            }
        }

        private void answer() {
            caller.tell(state, getSelf());
        }
    }

    @AfterEach
    void stop() {
        systems.forEach(ActorSystem::terminate);
        systems.forEach(system -> system.getWhenTerminated().toCompletableFuture().join());
    }

    /// Configures an application as many do, so that `reference.conf` is resolved first.
    private ActorSystem start(String settings) {
        Config config =
                ConfigFactory.parseString("pekko.loglevel = ERROR\n" + settings)
                        .withFallback(ConfigFactory.load());
        ActorSystem system = ActorSystem.create("application", config);
        systems.add(system);
        return system;
    }

    private ActorSystem onRidgeline(String more) {
        return start(
                """
                pekko.persistence.journal.plugin = ridgeline.journal
                pekko.persistence.snapshot-store.plugin = ridgeline.snapshot-store
                ridgeline.client { servers = "%s", timeout = 30s }
                ridgeline.journal.context = "%s"
                ridgeline.journal.trimmed-events = refuse-after-snapshot
                %s
                """
                        .formatted(cluster.servers(), TestCluster.newContext(), more));
    }

    private ActorSystem onPekko(Path snapshots) {
        return start(
                """
                pekko.persistence.journal.plugin = pekko.persistence.journal.inmem
                pekko.persistence.snapshot-store.plugin = pekko.persistence.snapshot-store.local
                pekko.persistence.snapshot-store.local.dir = "%s"
                """
                        .formatted(snapshots));
    }

    /// Starts the entity anew and sends it messages.
    ///
    /// @return the state that it has recovered, or the failure
    private String run(ActorSystem system, Object... messages) {
        CompletableFuture<String> recovered = new CompletableFuture<>();
        ActorRef entity =
                system.actorOf(Props.create(Entity.class, () -> new Entity(id, recovered)));
        for (Object message : messages) {
            Patterns.ask(entity, message, Duration.ofMinutes(1)).toCompletableFuture().join();
        }
        return recovered.join();
    }

    private List<String> recoveries(ActorSystem shop, ActorSystem bank) {
        return List.of(
                run(shop, "a", "b", Command.SNAPSHOT, "c"),
                run(bank, "x"),
                run(bank, Command.SNAPSHOT, Command.DELETE_EVENTS, "y"),
                run(shop, Command.DELETE_SNAPSHOTS),
                run(bank),
                run(shop));
    }

    @Test
    void eachApplicationRecoversItsOwnSnapshots(@TempDir Path folder) {
        assertThat(recoveries(onRidgeline(""), onRidgeline("")))
                .isEqualTo(
                        recoveries(
                                onPekko(folder.resolve("shop")), onPekko(folder.resolve("bank"))))
                .containsExactly("", "", "x", "[ab]c", "[x]y", "abc");
    }

    @Test
    void theSnapshotOfAnotherJournalIsRefused() {
        String shared = "ridgeline.snapshot-store.context = pekko";
        run(onRidgeline(shared), "a", Command.SNAPSHOT);
        assertThat(run(onRidgeline(shared)))
                .contains("belongs to the journal", "its own ridgeline.snapshot-store.context");
    }

    @Test
    void aSnapshotThatThePreviousReleaseHasMisplacedServesOnlyAnEntityThatNeedsIt() {
        ActorSystem shop = onRidgeline("");
        ActorSystem bank = onRidgeline("");
        run(shop, "a", "b", Command.DELETE_EVENTS, "c");
        run(bank, "x", "y", "z");
        EventData snapshot =
                new PayloadFormat(shop).encode("ab", Option.empty(), Map.of("sequence-nr", "2"));
        cluster.client().append("pekko-snapshots/" + id).event(snapshot).send();

        assertThat(run(bank, Command.DELETE_SNAPSHOTS)).isEqualTo("xyz");
        assertThat(run(shop, Command.SNAPSHOT)).isEqualTo("[ab]c");
        assertThat(run(shop, Command.DELETE_SNAPSHOTS)).isEqualTo("[[ab]c]");
        assertThat(run(shop)).isEqualTo("c");
    }
}
