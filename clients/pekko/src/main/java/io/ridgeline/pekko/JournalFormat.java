package io.ridgeline.pekko;

import com.typesafe.config.Config;
import io.ridgeline.client.EventData;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.Source;
import java.time.Instant;
import java.util.Map;
import java.util.Set;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.persistence.PersistentRepr;
import org.apache.pekko.persistence.journal.Tagged;
import scala.jdk.javaapi.CollectionConverters;

/// The layout of a journal: a stream for each persistence id. They share one partition key, unless
/// the journal is *spread*. The version of an event is its sequence number minus 1, so the highest
/// number survives any deletion.
final class JournalFormat {
    static final String TAG = "pekko-tag";

    /// The type of a placeholder for a sequence number that a rejected event has used up.
    static final String GAP = "pekko-gap";

    private static final String WRITER = "writer";
    private static final String ADAPTER_MANIFEST = "adapter-manifest";

    private final String context;
    private final boolean isSpread;
    private final PayloadFormat payloads;

    JournalFormat(ActorSystem system, Config journal) {
        context = journal.getString("context");
        isSpread = isSpread(journal);
        if (isSpread && context.contains("/")) {
            throw new IllegalArgumentException(
                    "the context of a spread journal is \"%s\"; leave out the /, or its streams could be those of another journal"
                            .formatted(context));
        }
        payloads = new PayloadFormat(system);
    }

    /// Sections that were copied from an earlier release lack the setting.
    static boolean isSpread(Config journal) {
        return journal.hasPath("spread") && journal.getBoolean("spread");
    }

    boolean isSpread() {
        return isSpread;
    }

    String context() {
        return context;
    }

    /// {@return the partition key of an entity}
    String key(String persistenceId) {
        return isSpread ? stream(persistenceId) : context;
    }

    String stream(String persistenceId) {
        return stream(context, persistenceId);
    }

    static String stream(String context, String persistenceId) {
        return context + "/" + persistenceId;
    }

    Source source(String persistenceId) {
        return Source.stream(stream(persistenceId), key(persistenceId));
    }

    /// {@return whether an event in a stream with the journal's prefix belongs to the journal}
    boolean owns(RecordedEvent event) {
        return event.partitionKey().equals(isSpread ? event.stream() : context);
    }

    static long sequenceNr(RecordedEvent event) {
        return event.version() + 1;
    }

    static boolean hasPayload(RecordedEvent event) {
        return !event.isSkipped() && !event.type().equals(GAP);
    }

    EventData encode(PersistentRepr message) {
        Tagged tagged =
                message.payload() instanceof Tagged given
                        ? given
                        : new Tagged(message.payload(), Set.of());
        EventData event =
                payloads.encode(
                        tagged.payload(),
                        message.metadata(),
                        Map.of(WRITER, message.writerUuid(), ADAPTER_MANIFEST, message.manifest()));
        for (String tag : CollectionConverters.asJava(tagged.tags())) {
            event = event.withTag(TAG, tag);
        }
        return message.timestamp() == 0
                ? event
                : event.withCreated(Instant.ofEpochMilli(message.timestamp()));
    }

    PersistentRepr decode(RecordedEvent event) {
        PayloadFormat.Decoded stored = payloads.decode(event);
        PersistentRepr message =
                PersistentRepr.apply(
                                stored.payload(),
                                sequenceNr(event),
                                event.stream().substring(context.length() + 1),
                                stored.text(ADAPTER_MANIFEST),
                                false,
                                ActorRef.noSender(),
                                stored.text(WRITER))
                        .withTimestamp(event.created().toEpochMilli());
        var meta = stored.meta();
        return meta.isDefined() ? message.withMetadata(meta.get()) : message;
    }
}
