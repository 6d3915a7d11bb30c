package io.ridgeline.kurrentdb.read;

import io.kurrent.dbclient.proto.streams.StreamsOuterClass.ReadReq;
import io.ridgeline.api.v1.Direction;
import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.api.v1.Filter;
import io.ridgeline.kurrentdb.event.EventWriter;
import io.ridgeline.kurrentdb.event.Filters;
import io.ridgeline.kurrentdb.event.StreamName;
import io.ridgeline.kurrentdb.link.LinkStream;
import io.ridgeline.runtime.call.ThreadLocalOutput;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.wire.EncodedMessage;
import io.ridgeline.runtime.wire.ProtoOutput;
import io.ridgeline.runtime.wire.StoredEvent;
import java.util.Optional;

/// The options of a read. Its unsigned numbers beyond the range of `long` count as [#END].
record ReadOptions(ReadReq.Options message) {
    /// The revision or position after all events.
    static final long END = Long.MAX_VALUE;

    /// The events between two checkpoints, unless the client says otherwise.
    private static final int WINDOW_EVENTS = 32;

    /// @throws RefusedException if the options are incomplete, or contradict each other
    ReadOptions {
        if (!message.hasStream() && !message.hasAll()) {
            throw RefusedException.invalid("options", "name neither a stream nor $all");
        } else if (!message.hasCount() && !message.hasSubscription()) {
            throw RefusedException.invalid("options", "have neither a count nor a subscription");
        } else if (message.hasStream() && message.hasFilter()) {
            throw RefusedException.invalid("filter", "applies only to $all");
        } else if (message.hasSubscription()
                && message.getReadDirection() != ReadReq.Options.ReadDirection.Forwards) {
            throw RefusedException.invalid("read_direction", "a subscription cannot go backwards");
        }
    }

    boolean isAll() {
        return message.hasAll();
    }

    boolean isSubscription() {
        return message.hasSubscription();
    }

    boolean isBackwards() {
        return message.getReadDirection() == ReadReq.Options.ReadDirection.Backwards;
    }

    Direction direction() {
        return isBackwards() ? Direction.BACKWARD : Direction.FORWARD;
    }

    StreamName stream() {
        return StreamName.of(message.getStream().getStreamIdentifier());
    }

    /// {@return the category or type that the request names; empty for another stream, and for
    /// `$all`}
    Optional<LinkStream> linkStream() {
        return LinkStream.named(StreamName.textOf(message.getStream().getStreamIdentifier()));
    }

    /// {@return the first revision that a subscription sends}
    ///
    /// Programs pass revision 0 for a stream that is still empty. Any other one beyond the end is a
    /// checkpoint from other data, and waiting for it would pass over events.
    ///
    /// @param last the last revision of the stream; -1 if it has none
    /// @throws RefusedException for such a revision
    long firstToSend(String stream, long last) {
        if (from() == END) {
            return last + 1;
        } else if (from() <= Math.max(0, last)) {
            return from() + 1;
        }
        throw RefusedException.of(
                ErrorCode.HISTORY_MISMATCH,
                "cannot subscribe after revision %d, since stream \"%s\" has had only %d events; if that checkpoint is from another server, or from before a restore, subscribe from the start"
                        .formatted(from(), stream, last + 1));
    }

    /// {@return the revision or position that the request names, or [#END]; -1 for the start}
    long from() {
        if (isAll()) {
            return switch (message.getAll().getAllOptionCase()) {
                case POSITION -> signed(message.getAll().getPosition().getCommitPosition());
                case END -> END;
                case START, ALLOPTION_NOT_SET -> -1;
            };
        }
        return switch (message.getStream().getRevisionOptionCase()) {
            case REVISION -> signed(message.getStream().getRevision());
            case END -> END;
            case START, REVISIONOPTION_NOT_SET -> -1;
        };
    }

    /// {@return the maximum number of events}
    long count() {
        return signed(message.getCount());
    }

    /// {@return whether the client understands the first and last revision of a stream}
    boolean wantsRevisions() {
        return message.getControlOption().getCompatibility() != 0;
    }

    boolean wantsIdsAsText() {
        return message.getUuidOption().hasString();
    }

    boolean hasFilter() {
        return message.hasFilter();
    }

    Filter filter() {
        ReadReq.Options.FilterOptions filter = message.getFilter();
        return filter.hasEventType()
                ? Filters.onTypes(
                        filter.getEventType().getRegex(), filter.getEventType().getPrefixList())
                : Filters.onStreams(
                        filter.getStreamIdentifier().getRegex(),
                        filter.getStreamIdentifier().getPrefixList());
    }

    /// {@return the number of events, matching or not, between two checkpoints}
    int checkpointEvents() {
        ReadReq.Options.FilterOptions filter = message.getFilter();
        long window = filter.getMax() > 0 ? filter.getMax() : WINDOW_EVENTS;
        return Math.clamp(
                window * Math.max(1, filter.getCheckpointIntervalMultiplier()),
                1,
                Integer.MAX_VALUE);
    }

    /// {@return an event with its id in the form that the client has asked for} The message is
    /// valid until this thread encodes the next one.
    EncodedMessage toResponse(StoredEvent event) {
        ProtoOutput out = ThreadLocalOutput.take();
        EventWriter.write(out, event, wantsIdsAsText());
        return out.toMessage();
    }

    /// {@return the same for a link to an event}
    EncodedMessage toResponse(LinkStream stream, long revision, StoredEvent event) {
        ProtoOutput out = ThreadLocalOutput.take();
        EventWriter.writeLink(
                out, stream.name(), revision, event, message.getResolveLinks(), wantsIdsAsText());
        return out.toMessage();
    }

    private static long signed(long unsigned) {
        return unsigned < 0 ? END : unsigned;
    }
}
