package io.ridgeline.pekko;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.ridgeline.adapter.testing.TestCluster;
import io.ridgeline.client.Erase;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.VersionConflictException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Props;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.pattern.Patterns;
import org.apache.pekko.persistence.AbstractPersistentActor;
import org.apache.pekko.persistence.JournalProtocol;
import org.apache.pekko.persistence.Persistence;
import org.apache.pekko.persistence.SnapshotMetadata;
import org.apache.pekko.persistence.SnapshotProtocol;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;
import org.apache.pekko.persistence.journal.Tagged;
import org.apache.pekko.persistence.query.EventEnvelope;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.PersistenceQuery;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// The queries, and behaviour of the journal that the official suite does not cover.
@Timeout(120)
class PekkoPluginsIT {
    private final TestCluster cluster = TestCluster.ofSize(1);
    private final String context = TestCluster.newContext();
    private final ActorSystem system =
            ActorSystem.create("test", PekkoSuitesIT.settings(cluster, context));
    private final RidgelineReadJournal queries =
            PersistenceQuery.get(system)
                    .getReadJournalFor(RidgelineReadJournal.class, RidgelineReadJournal.IDENTIFIER);

    /// Persists each message, and answers with its sequence number or with the failure.
    static final class Writer extends AbstractPersistentActor {
        private final String id;

        Writer(String id) {
            this.id = id;
        }

        @Override
        public String persistenceId() {
            return id;
        }

        @Override
        public Receive createReceiveRecover() {
            return receiveBuilder().matchAny(event -> {}).build();
        }

        @Override
        public Receive createReceive() {
            return receiveBuilder()
                    .matchAny(message ->
                            persist(
                                    message,
                                    event -> getSender().tell(lastSequenceNr(), getSelf())))
                    .build();
        }

        @Override
        public void onPersistRejected(Throwable cause, Object event, long number) {
            getSender().tell("rejected", getSelf());
        }

        @Override
        public void onPersistFailure(Throwable cause, Object event, long number) {
            getSender().tell(cause, getSelf());
        }
    }

    @AfterEach
    void stop() {
        system.terminate();
        system.getWhenTerminated().toCompletableFuture().join();
    }

    @Test
    void anOutdatedWriterFails() {
        ActorRef outdated = writer("a");
        ask(outdated, "first");
        assertThat(ask(writer("a"), "second")).isEqualTo(2L);
        assertThat(ask(outdated, "lost")).isInstanceOf(VersionConflictException.class);
    }

    @Test
    void aRejectedEventLeavesAGap() throws Exception {
        ActorRef writer = writer("a");
        ask(writer, "first");
        assertThat(ask(writer, new Object())).isEqualTo("rejected");
        ask(writer, "third");
        assertThat(ask(writer("a"), "fourth")).isEqualTo(4L);
        assertThat(collect(queries.currentEventsByPersistenceId("a", 0, Long.MAX_VALUE)).get())
                .extracting(EventEnvelope::sequenceNr)
                .containsExactly(1L, 3L, 4L);
    }

    @Test
    void aLiveQueryByIdKeepsItsBounds() throws Exception {
        var live = collect(queries.eventsByPersistenceId("a", 2, 3));
        ActorRef writer = writer("a");
        List.of("1", "2", "3", "4").forEach(event -> ask(writer, event));
        assertThat(live.get()).extracting(EventEnvelope::event).containsExactly("2", "3");
        assertThat(collect(queries.eventsByPersistenceId("a", 2, 3)).get()).isEqualTo(live.get());
    }

    @Test
    void aQueryByTagContinuesAfterItsOffset() throws Exception {
        ask(writer("a"), new Tagged("1", Set.of("red", "blue")));
        ask(writer("b"), new Tagged("2", Set.of("red")));
        ask(writer("c"), new Tagged("3", Set.of("blue")));
        List<EventEnvelope> red =
                collect(queries.currentEventsByTag("red", Offset.noOffset())).get();
        assertThat(red).extracting(EventEnvelope::persistenceId).containsExactly("a", "b");

        RidgelineScalaReadJournal forScala =
                PersistenceQuery.get(system).readJournalFor(RidgelineReadJournal.IDENTIFIER);
        var live =
                collect(Source.fromGraph(forScala.eventsByTag("red", red.get(0).offset())).take(2));
        ask(writer("a"), new Tagged("4", Set.of("red")));
        assertThat(live.get()).extracting(EventEnvelope::event).containsExactly("2", "4");
    }

    @Test
    void offsetsAndEntitiesContinueAfterASplit() throws Exception {
        var live = collect(queries.eventsByTag("red", Offset.noOffset()).take(4));
        ActorRef writer = writer("a");
        List.of("1", "2").forEach(event -> ask(writer, new Tagged(event, Set.of("red"))));
        cluster.splitPartitionOf(context);
        assertThat(ask(writer, new Tagged("3", Set.of("red")))).isEqualTo(3L);
        assertThat(ask(writer("a"), new Tagged("4", Set.of("red")))).isEqualTo(4L);

        List<EventEnvelope> all = live.get();
        assertThat(all).extracting(EventEnvelope::event).containsExactly("1", "2", "3", "4");
        for (int seen = 0; seen < all.size(); seen++) {
            assertThat(collect(queries.currentEventsByTag("red", all.get(seen).offset())).get())
                    .isEqualTo(all.subList(seen + 1, all.size()));
        }
    }

    @Test
    void aSpreadJournalUsesAllPartitionsWithOrdinalsAsOffsets() throws Exception {
        ask(writer("unspread"), new Tagged("foreign", Set.of("red")));
        ActorSystem spread =
                ActorSystem.create(
                        "spread",
                        ConfigFactory.parseString("ridgeline.journal.spread = on")
                                .withFallback(PekkoSuitesIT.settings(cluster, context)));
        try {
            RidgelineReadJournal ordered =
                    PersistenceQuery.get(spread)
                            .getReadJournalFor(
                                    RidgelineReadJournal.class, RidgelineReadJournal.IDENTIFIER);
            var live = collect(ordered.eventsByTag("red", Offset.noOffset()).take(8));
            List<String> ids = List.of("a", "b", "c", "d", "e", "f", "g", "a");
            ids.forEach(id -> ask(writer(spread, id), new Tagged(id, Set.of("red"))));
            assertThat(ask(writer(spread, "a"), "untagged")).isEqualTo(3L);

            List<EventEnvelope> all = live.get();
            assertThat(all).extracting(EventEnvelope::persistenceId).isEqualTo(ids);
            RecordedEvent second =
                    cluster.client()
                            .read(io.ridgeline.client.Source.stream(context + "/b"))
                            .linearizable()
                            .first()
                            .orElseThrow();
            assertThat(all.get(1).offset()).isEqualTo(Offset.sequence(second.ordinal()));
            assertThat(collect(ordered.currentEventsByTag("red", all.get(1).offset())).get())
                    .isEqualTo(all.subList(2, 8));
            assertThat(collect(ordered.eventsByTag("red", all.get(6).offset()).take(1)).get())
                    .containsExactly(all.get(7));
            assertThat(collect(ordered.eventsByPersistenceId("a", 1, 2)).get())
                    .containsExactly(all.get(0), all.get(7));

            ActorRef journal = Persistence.get(spread).journalFor("", ConfigFactory.empty());
            assertThat(
                            Patterns.askWithReplyTo(
                                            journal,
                                            replyTo ->
                                                    new JournalProtocol.ReplayMessages(
                                                            1, 9, 9, "unspread", replyTo),
                                            TestCluster.PATIENCE)
                                    .toCompletableFuture()
                                    .get())
                    .asString()
                    .contains("set spread = off again");
        } finally {
            spread.terminate();
            spread.getWhenTerminated().toCompletableFuture().join();
        }
    }

    @Test
    void deletedSnapshotsAreTrimmedUpToTheOldestRemainingOne() {
        ActorRef store = Persistence.get(system).snapshotStoreFor("", ConfigFactory.empty());
        for (int number = 1; number <= 3; number++) {
            ask(
                    store,
                    new SnapshotProtocol.SaveSnapshot(
                            SnapshotMetadata.apply("a", number), "state"));
        }
        String stream = context + "-snapshots/a";

        ask(store, new SnapshotProtocol.DeleteSnapshot(SnapshotMetadata.apply("a", 2)));
        assertThat(cluster.client().range(stream, stream).firstVersion()).isZero();
        ask(store, new SnapshotProtocol.DeleteSnapshot(SnapshotMetadata.apply("a", 1)));
        assertThat(cluster.client().range(stream, stream).firstVersion()).isEqualTo(2);
    }

    @Test
    void aRecoveryFailsIfEventsAfterItsSnapshotAreTrimmed() {
        ActorRef writer = writer("a");
        List.of("a", "b", "c", "d", "e", "f").forEach(event -> ask(writer, event));
        for (int kept : List.of(2, 0)) {
            cluster.client().trim(context + "/a").partitionKey(context).keepLast(kept).send();
            assertThat(firstReplayed(3))
                    .isInstanceOf(JournalProtocol.ReplayMessagesFailure.class)
                    .asString()
                    .contains("trimmed-events");
            assertThat(firstReplayed(7 - kept))
                    .isNotInstanceOf(JournalProtocol.ReplayMessagesFailure.class);
        }
    }

    @Test
    void aRecoveryWithoutASnapshotFailsIfItsFirstEventsAreTrimmed() {
        ActorRef writer = writer("a");
        List.of("a", "b").forEach(event -> ask(writer, event));
        cluster.client().trim(context + "/a").partitionKey(context).keepLast(1).send();

        assertThat(firstReplayed(1)).asString().contains("trimmed-events");
    }

    @Test
    void aRecoveryFailsIfSomeButNotAllOfItsEventsAreErased() {
        ActorRef writer = writer("a");
        List.of("a", "b").forEach(event -> ask(writer, event));
        var stream = io.ridgeline.client.Source.stream(context + "/a", context);
        cluster.client()
                .erasures()
                .erase(Erase.event(cluster.client().read(stream).first().orElseThrow().id()));
        assertThat(firstReplayed(1)).asString().contains("allow-erased");

        cluster.client().erasures().erase(Erase.stream(context + "/a").underKey(context));
        assertThat(firstReplayed(1)).isInstanceOf(JournalProtocol.RecoverySuccess.class);
    }

    private Object firstReplayed(long fromSequenceNr) {
        return Patterns.askWithReplyTo(
                        Persistence.get(system).journalFor("", ConfigFactory.empty()),
                        replyTo ->
                                new JournalProtocol.ReplayMessages(
                                        fromSequenceNr, 9, 9, "a", replyTo),
                        TestCluster.PATIENCE)
                .toCompletableFuture()
                .join();
    }

    @Test
    void anErasureIncludesTheSnapshotsOfItsEntity() {
        ActorRef store = Persistence.get(system).snapshotStoreFor("", ConfigFactory.empty());
        for (String id : List.of("a", "b")) {
            ask(writer(id), "event");
            ask(store, new SnapshotProtocol.SaveSnapshot(SnapshotMetadata.apply(id, 1), "secret"));
        }
        cluster.client().erasures().erase(Erase.stream(context + "/a").underKey(context));
        assertThat(List.of("a", "b"))
                .map(id ->
                        ask(
                                        store,
                                        new SnapshotProtocol.LoadSnapshot(
                                                id, SnapshotSelectionCriteria.latest(), 9))
                                .toString()
                                .contains("secret"))
                .containsExactly(false, true);
    }

    private ActorRef writer(String id) {
        return writer(system, id);
    }

    private static ActorRef writer(ActorSystem system, String id) {
        return system.actorOf(Props.create(Writer.class, () -> new Writer(id)));
    }

    private static Object ask(ActorRef actor, Object message) {
        return Patterns.ask(actor, message, TestCluster.PATIENCE).toCompletableFuture().join();
    }

    private CompletableFuture<List<EventEnvelope>> collect(Source<EventEnvelope, NotUsed> query) {
        return query.runWith(Sink.seq(), system).toCompletableFuture();
    }
}
