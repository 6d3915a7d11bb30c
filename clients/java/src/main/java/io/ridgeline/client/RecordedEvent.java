package io.ridgeline.client;

import static io.ridgeline.api.v1.RecordedEvent.AFTER_GAP_FIELD_NUMBER;
import static io.ridgeline.api.v1.RecordedEvent.COMMIT_MICROS_FIELD_NUMBER;
import static io.ridgeline.api.v1.RecordedEvent.CONTENT_TYPE_FIELD_NUMBER;
import static io.ridgeline.api.v1.RecordedEvent.CREATED_MICROS_FIELD_NUMBER;
import static io.ridgeline.api.v1.RecordedEvent.DATA_FIELD_NUMBER;
import static io.ridgeline.api.v1.RecordedEvent.HISTORY_FIELD_NUMBER;
import static io.ridgeline.api.v1.RecordedEvent.ID_FIELD_NUMBER;
import static io.ridgeline.api.v1.RecordedEvent.METADATA_FIELD_NUMBER;
import static io.ridgeline.api.v1.RecordedEvent.ORDINAL_FIELD_NUMBER;
import static io.ridgeline.api.v1.RecordedEvent.PARTITION_FIELD_NUMBER;
import static io.ridgeline.api.v1.RecordedEvent.PARTITION_KEY_FIELD_NUMBER;
import static io.ridgeline.api.v1.RecordedEvent.SCHEMA_ID_FIELD_NUMBER;
import static io.ridgeline.api.v1.RecordedEvent.SEQUENCE_FIELD_NUMBER;
import static io.ridgeline.api.v1.RecordedEvent.STREAM_FIELD_NUMBER;
import static io.ridgeline.api.v1.RecordedEvent.TAGS_FIELD_NUMBER;
import static io.ridgeline.api.v1.RecordedEvent.TYPE_FIELD_NUMBER;
import static io.ridgeline.api.v1.RecordedEvent.VERSION_FIELD_NUMBER;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.ridgeline.api.forms.Micros;
import io.ridgeline.api.forms.ReservedNames;
import io.ridgeline.api.wire.MalformedProtoException;
import io.ridgeline.api.wire.ProtoReader;
import io.ridgeline.client.internal.Cursor;
import io.ridgeline.client.internal.Failure;
import io.ridgeline.client.internal.FailureException;
import io.ridgeline.client.internal.OrdinalLayout;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// A stored event. Immutable.
///
/// Keeps the server's message, which can contain other events, too, and decodes values on demand.
/// To keep a few events for long, [#detach] them.
public final class RecordedEvent {
    private final byte[] message;
    private final int offset;
    private final int length;

    // Set by index(). Racing threads write the same values, and `indexed` last. Offset and length
    // share a long, so that no thread sees one without the other.
    private volatile boolean indexed;
    private long id;
    private long stream;
    private long type;
    private long contentType;
    private long data;
    private long metadata;
    private long partitionKey;
    private long version;
    private long sequence;
    private long createdMicros;
    private long ordinal;
    private long commitMicros;
    private int partition;
    private int schemaId;
    private int history;
    private boolean tagged;
    private boolean afterGap;

    /// Mapping an event asks for its type several times. Racing threads write equal values.
    private @Nullable String typeText;

    RecordedEvent(byte[] message, int offset, int length) {
        this.message = message;
        this.offset = offset;
        this.length = length;
    }

    private RecordedEvent index() {
        if (!indexed) {
            try {
                decode();
            } catch (MalformedProtoException e) {
                throw RidgelineException.malformed(e, Outcome.NOTHING_HAPPENED);
            }
            indexed = true;
        }
        return this;
    }

    private void decode() {
        ProtoReader reader = new ProtoReader(message, offset, offset + length);
        for (int field = reader.field(); field != 0; field = reader.field()) {
            switch (field) {
                case ID_FIELD_NUMBER -> id = range(reader);
                case STREAM_FIELD_NUMBER -> stream = range(reader);
                case VERSION_FIELD_NUMBER -> version = reader.number();
                case PARTITION_FIELD_NUMBER -> partition = (int) reader.number();
                case SEQUENCE_FIELD_NUMBER -> sequence = reader.number();
                case TYPE_FIELD_NUMBER -> type = range(reader);
                case CONTENT_TYPE_FIELD_NUMBER -> contentType = range(reader);
                case DATA_FIELD_NUMBER -> data = range(reader);
                case METADATA_FIELD_NUMBER -> metadata = range(reader);
                case TAGS_FIELD_NUMBER -> {
                    tagged = true;
                    reader.skip();
                }
                case CREATED_MICROS_FIELD_NUMBER -> createdMicros = reader.number();
                case ORDINAL_FIELD_NUMBER -> ordinal = reader.number();
                case COMMIT_MICROS_FIELD_NUMBER -> commitMicros = reader.number();
                case SCHEMA_ID_FIELD_NUMBER -> schemaId = (int) reader.number();
                case PARTITION_KEY_FIELD_NUMBER -> partitionKey = range(reader);
                case AFTER_GAP_FIELD_NUMBER -> afterGap = reader.number() != 0;
                case HISTORY_FIELD_NUMBER -> history = (int) reader.number();
                default -> reader.skip();
            }
        }
    }

    /// {@return the position of the current field in the upper half, and its length in the lower}
    private static long range(ProtoReader reader) {
        int size = reader.size();
        long range = (long) reader.position() << 32 | size;
        reader.advance(size);
        return range;
    }

    private String text(long place) {
        return new String(message, (int) (place >>> 32), (int) place, StandardCharsets.UTF_8);
    }

    private ByteBuffer bytes(long place) {
        return ByteBuffer.wrap(message, (int) (place >>> 32), (int) place)
                .slice()
                .asReadOnlyBuffer();
    }

    /// Moves the cursor of a reader to this event.
    ///
    /// @return false if the reader has seen it before
    boolean advance(Cursor cursor) {
        index();
        if (afterGap) {
            cursor.expectGap();
        }
        boolean isNew = cursor.accept(partition, history, sequence, version);
        // The placeholder of a lost event follows the event before it, whatever its ordinal.
        if (isNew
                && !((int) type == ReservedNames.GIVEN_UP_TYPE.length()
                        && type().equals(ReservedNames.GIVEN_UP_TYPE))) {
            cursor.onOrdinal(ordinal());
        }
        return isNew;
    }

    /// {@return whether the server has omitted events just before this one}
    boolean isAfterGap() {
        return index().afterGap;
    }

    /// {@return the id of the event, which is unique within its partition key}
    public UUID id() {
        index();
        ByteBuffer bytes = bytes(id);
        if (bytes.remaining() != 2 * Long.BYTES) {
            throw new FailureException(
                    Failure.of(
                            ErrorCode.UNRECOGNIZED,
                            Outcome.NOTHING_HAPPENED,
                            "an event id of " + bytes.remaining() + " bytes"));
        }
        return new UUID(bytes.getLong(), bytes.getLong());
    }

    /// {@return the name of the event's stream}
    public String stream() {
        return index().text(stream);
    }

    /// {@return the version in the stream, from 0} Only trims leave gaps.
    public long version() {
        return index().version;
    }

    /// {@return the partition that holds the stream}
    public int partition() {
        return index().partition;
    }

    /// {@return the sequence in the partition, from 0} Only trims leave gaps.
    public long sequence() {
        return index().sequence;
    }

    /// {@return the event's place in the [cluster order][Read#ordered]} It is unique in the
    /// cluster, not negative, and above the ordinals of the event's causes. Ordinals have gaps.
    ///
    /// An event without a [#commitTime] has the ordinal `partition << 36 | sequence`, which is
    /// below those of all events with one.
    public long ordinal() {
        return index().ordinal == 0 ? OrdinalLayout.untimed(partition, sequence) : ordinal;
    }

    /// {@return the time that the server gave the event, precise to 32 µs} Unlike [#created], it
    /// never falls in the cluster order. It is empty for events that were appended before the
    /// upgrade from release 0.2 was finished.
    public Optional<Instant> commitTime() {
        return Micros.toOptional(index().commitMicros);
    }

    /// {@return the history of the partition that it was read from}
    int history() {
        return index().history;
    }

    /// {@return the type of the event, such as `OrderPaid`}
    public String type() {
        String known = typeText;
        if (known == null) {
            known = index().text(type);
            typeText = known;
        }
        return known;
    }

    /// {@return whether this is the placeholder of an event that an operator has hidden, because
    /// consumers could not process it, or of one that is [erased][#isErased]}
    ///
    /// A placeholder has the id, stream, version, sequence and time of the hidden event. Its type
    /// is `$skipped`, and it has none of the data, metadata or tags. A consumer that keeps count of
    /// versions must count it, and can otherwise ignore it.
    public boolean isSkipped() {
        return (int) index().type == ReservedNames.SKIPPED_TYPE.length()
                && type().equals(ReservedNames.SKIPPED_TYPE);
    }

    /// {@return whether this is the [placeholder][#isSkipped] of an erased event} Its metadata is
    /// `{"erased":true}`.
    ///
    /// @see Erasures
    public boolean isErased() {
        return isSkipped() && metadata().hasRemaining();
    }

    /// {@return whether this is the placeholder of a trimmed event} Only a
    /// [member][Group#reportTrimmed] or a [subscription][SubscriptionBuilder#reportTrimmed] that
    /// asks for them gets such placeholders. Rely only on their stream, key, version and ordinal.
    public boolean isTrimmed() {
        return (int) index().type == ReservedNames.TRIMMED_TYPE.length()
                && type().equals(ReservedNames.TRIMMED_TYPE);
    }

    /// {@return whether this is the notice that events of a stream were erased}
    ///
    /// Its type is `$erasure`, and its stream is `$erased/` followed by the name of that stream.
    /// Its data has that name, and the ranges of the erased versions, as in
    /// `{"stream":"user-7","versions":[[0,4],[9,9]]}`.
    ///
    /// @see Erasures
    public boolean isErasureNotice() {
        return type().equals(ReservedNames.NOTICE_TYPE);
    }

    /// {@return the media type of the data; empty means `application/json`}
    public String contentType() {
        return index().text(contentType);
    }

    /// {@return the data, read-only}
    public ByteBuffer data() {
        return index().bytes(data);
    }

    /// {@return the data as UTF-8 text; malformed bytes become U+FFFD}
    public String dataText() {
        return index().text(data);
    }

    /// {@return the metadata, read-only; empty without any}
    public ByteBuffer metadata() {
        return index().bytes(metadata);
    }

    /// {@return the metadata as UTF-8 text; malformed bytes become U+FFFD}
    public String metadataText() {
        return index().text(metadata);
    }

    /// {@return the tags, sorted by key, then by value}
    public List<Tag> tags() {
        List<Tag> tags = new ArrayList<>();
        if (index().tagged) {
            ProtoReader reader = new ProtoReader(message, offset, offset + length);
            for (int field = reader.field(); field != 0; field = reader.field()) {
                if (field == TAGS_FIELD_NUMBER) {
                    int size = reader.size();
                    tags.add(decodeTag(reader.position(), size));
                    reader.advance(size);
                } else {
                    reader.skip();
                }
            }
        }
        return Collections.unmodifiableList(tags);
    }

    private Tag decodeTag(int from, int size) {
        String key = "";
        String value = "";
        ProtoReader reader = new ProtoReader(message, from, from + size);
        for (int field = reader.field(); field != 0; field = reader.field()) {
            if (field == 1 || field == 2) {
                String text = text(range(reader));
                if (field == 1) {
                    key = text;
                } else {
                    value = text;
                }
            } else {
                reader.skip();
            }
        }
        return new Tag(key, value);
    }

    /// {@return the values of the tags with a key, sorted; none if it has no such tag}
    ///
    /// @param key the key of the tags
    public List<String> tagValues(String key) {
        return tags().stream().filter(tag -> tag.key().equals(key)).map(Tag::value).toList();
    }

    /// {@return the time at which the event happened, to the microsecond}
    public Instant created() {
        return Micros.toInstant(index().createdMicros);
    }

    /// {@return the id of the data's schema in the registry; 0 for none}
    public int schemaId() {
        return index().schemaId;
    }

    /// {@return the partition key, which is the name of the stream unless the writer chose another
    /// one}
    public String partitionKey() {
        index();
        return text((int) partitionKey == 0 ? stream : partitionKey);
    }

    /// {@return the size of the event as it came from the server, in bytes}
    public int sizeBytes() {
        return length;
    }

    /// {@return a copy that does not keep other events in memory}
    public RecordedEvent detach() {
        byte[] own = new byte[length];
        System.arraycopy(message, offset, own, 0, length);
        return new RecordedEvent(own, 0, length);
    }

    /// {@return the same event with the data of another schema}
    RecordedEvent withData(int otherSchemaId, byte[] otherData) {
        try {
            byte[] other =
                    io.ridgeline.api.v1.RecordedEvent.newBuilder()
                            .mergeFrom(message, offset, length)
                            .setSchemaId(otherSchemaId)
                            .setData(ByteString.copyFrom(otherData))
                            .build()
                            .toByteArray();
            return new RecordedEvent(other, 0, other.length);
        } catch (InvalidProtocolBufferException e) {
            throw RidgelineException.malformed(e, Outcome.NOTHING_HAPPENED);
        }
    }

    /// {@return a short description for logs}
    @Override
    public String toString() {
        return type()
                + " "
                + stream()
                + "@"
                + version()
                + " ("
                + partition()
                + ":"
                + sequence()
                + ")";
    }
}
