package io.ridgeline.pekko;

import com.typesafe.config.ConfigFactory;
import io.ridgeline.admin.Admin;
import io.ridgeline.admin.LayoutChange;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Props;
import org.apache.pekko.pattern.Patterns;
import org.apache.pekko.persistence.AbstractPersistentActor;
import org.apache.pekko.persistence.DeleteMessagesSuccess;
import org.apache.pekko.persistence.SaveSnapshotSuccess;
import org.apache.pekko.persistence.SnapshotOffer;
import org.apache.pekko.persistence.journal.Tagged;
import org.apache.pekko.persistence.query.EventEnvelope;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.PersistenceQuery;
import org.apache.pekko.persistence.query.Sequence;
import org.apache.pekko.stream.javadsl.Sink;

/// The application that `integration-tests/compatibility/data/record` runs with the adapter of a
/// release.
final class StoredDataWriter implements AutoCloseable {
    private static final String CONTEXT = "pekko";
    private static final String TAG = "red";

    private final ActorSystem system;
    private final ActorRef entity;

    enum Command {
        /// Saves a snapshot, and deletes the first event.
        SNAPSHOT,
        /// Persists an event that cannot be serialized, which leaves a gap.
        REJECT,
        GET
    }

    /// Appends each string that it receives to its state, and answers with the state and the last
    /// sequence number.
    static final class Entity extends AbstractPersistentActor {
        private String state = "";
        private ActorRef caller = getContext().getSystem().deadLetters();

        @Override
        public String persistenceId() {
            return "entity";
        }

        @Override
        public Receive createReceiveRecover() {
            return receiveBuilder()
                    .match(SnapshotOffer.class, offer -> state = "[" + offer.snapshot() + "]")
                    .match(String.class, event -> state += event)
                    .build();
        }

        @Override
        public Receive createReceive() {
            return receiveBuilder()
                    .match(SaveSnapshotSuccess.class, saved -> deleteMessages(1))
                    .match(DeleteMessagesSuccess.class, deleted -> answer())
                    .matchAny(this::handle)
                    .build();
        }

        private void handle(Object message) {
            caller = getSender();
            if (message == Command.SNAPSHOT) {
                saveSnapshot(state);
            } else if (message == Command.REJECT) {
                persist(new Object(), event -> answer());
            } else if (message == Command.GET) {
                answer();
            } else {
                persist(
                        new Tagged(message, Set.of(TAG)),
                        event -> {
                            state += message;
                            answer();
                        });
            }
        }

        @Override
        public void onPersistRejected(Throwable cause, Object event, long number) {
            answer();
        }

        private void answer() {
            caller.tell(state + "@" + lastSequenceNr(), getSelf());
        }
    }

    StoredDataWriter(String servers) {
        String settings =
                """
                pekko.loglevel = ERROR
                pekko.persistence.journal.plugin = ridgeline.journal
                pekko.persistence.snapshot-store.plugin = ridgeline.snapshot-store
                ridgeline.client.servers = "%s"
                """
                        .formatted(servers);
        system = ActorSystem.create("stored", ConfigFactory.parseString(settings));
        entity = system.actorOf(Props.create(Entity.class, Entity::new));
    }

    /// Writes to the servers in the first argument, and stores offsets in the folder in the second.
    public static void main(String[] arguments) throws IOException {
        try (StoredDataWriter application = new StoredDataWriter(arguments[0]);
                RidgelineClient client = RidgelineClient.connect(arguments[0])) {
            List.of("a", "b", Command.SNAPSHOT, "c", Command.REJECT, "d").forEach(application::ask);
            int parent = client.end(Source.key(CONTEXT)).partitions().firstKey();
            Admin.of(client).changeLayout(LayoutChange.split(parent));
            // The subscription ends with the partition.
            client.subscribe(Source.partition(parent)).start(event -> {}).done().join();
            List.of("e", "f").forEach(application::ask);
            Files.write(
                    Path.of(arguments[1], "pekko.offsets"),
                    application.taggedAfter(Offset.noOffset()).stream()
                            .map(it -> it.event() + " " + ((Sequence) it.offset()).value())
                            .toList());
        }
    }

    Object ask(Object message) {
        return Patterns.ask(entity, message, Duration.ofMinutes(1)).toCompletableFuture().join();
    }

    List<EventEnvelope> taggedAfter(Offset offset) {
        return PersistenceQuery.get(system)
                .getReadJournalFor(RidgelineReadJournal.class, RidgelineReadJournal.IDENTIFIER)
                .currentEventsByTag(TAG, offset)
                .runWith(Sink.seq(), system)
                .toCompletableFuture()
                .join();
    }

    @Override
    public void close() {
        system.terminate();
        system.getWhenTerminated().toCompletableFuture().join();
    }
}
