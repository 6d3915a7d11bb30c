package io.ridgeline.pekko;

import static java.util.Objects.requireNonNull;

import io.ridgeline.adapter.Events;
import io.ridgeline.client.EventData;
import io.ridgeline.client.RecordedEvent;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.serialization.SerializationExtension;
import org.apache.pekko.serialization.Serializer;
import org.apache.pekko.serialization.Serializers;
import org.jspecify.annotations.Nullable;
import scala.Option;

/// Converts events and snapshots with Pekko's serializers. The data is the serializer's output, and
/// the metadata is a JSON object that names the serializer.
final class PayloadFormat {
    private static final String SERIALIZER = "serializer";
    private static final String MANIFEST = "manifest";

    /// The field with Pekko's own metadata in Base64, and the prefix of those for its serializer.
    private static final String META = "meta";

    private final Serialization serialization;

    PayloadFormat(ActorSystem system) {
        serialization = SerializationExtension.get(system);
    }

    /// @param more further fields of the metadata
    EventData encode(Object payload, Option<Object> meta, Map<String, String> more) {
        Map<String, String> fields = new HashMap<>(more);
        byte[] data = serialize(payload, "", fields);
        if (meta.isDefined()) {
            fields.put(
                    META,
                    Base64.getEncoder().encodeToString(serialize(meta.get(), META + "-", fields)));
        }
        return Events.serialized(payload.getClass().getName(), data)
                .withMetadata(Events.json(fields));
    }

    private byte[] serialize(Object value, String prefix, Map<String, String> fields) {
        Serializer serializer = serialization.findSerializerFor(value);
        fields.put(prefix + SERIALIZER, Integer.toString(serializer.identifier()));
        fields.put(prefix + MANIFEST, Serializers.manifestFor(serializer, value));
        return serialization.serialize(value).get();
    }

    Decoded decode(RecordedEvent event) {
        return new Decoded(event);
    }

    /// A stored event, whose payload is deserialized on demand.
    final class Decoded {
        private final RecordedEvent event;
        private final Map<String, @Nullable String> fields;

        private Decoded(RecordedEvent event) {
            this.event = event;
            this.fields = Events.metadata(event);
        }

        String text(String field) {
            return requireNonNull(
                    fields.get(field),
                    () -> event + " lacks the metadata " + field + ": Pekko did not write it");
        }

        Optional<String> optionalText(String field) {
            return Optional.ofNullable(fields.get(field));
        }

        long number(String field) {
            return Long.parseLong(text(field));
        }

        Object payload() {
            return deserialize(Events.bytes(event.data()), "");
        }

        Option<Object> meta() {
            return fields.containsKey(META)
                    ? Option.apply(deserialize(Base64.getDecoder().decode(text(META)), META + "-"))
                    : Option.empty();
        }

        private Object deserialize(byte[] bytes, String prefix) {
            return serialization
                    .deserialize(
                            bytes,
                            Integer.parseInt(text(prefix + SERIALIZER)),
                            text(prefix + MANIFEST))
                    .get();
        }
    }
}
