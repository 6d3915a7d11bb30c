package io.ridgeline.runtime.group.leader;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.ridgeline.api.v1.Error;
import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.engine.group.GroupCodec;
import io.ridgeline.runtime.group.feed.GroupOrigin;
import io.ridgeline.runtime.group.feed.GroupPlaces;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.spi.codec.ByteReader;
import io.ridgeline.spi.codec.ByteWriter;
import io.ridgeline.spi.codec.MalformedDataException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A checked request of a client, on its way to the leader.
///
/// @param message the request of the API
/// @param prefixes the streams to which the caller is limited; empty for all
/// @param origin the start of a new group, or of one that is reset or advanced. Without it,
///   `CREATE` only accepts an existing group
/// @param write the write to wait for
public record LeaderRequest(
        Kind kind,
        ByteString message,
        List<String> prefixes,
        @Nullable GroupOrigin origin,
        GroupPlaces.Write write) {
    /// The order of the constants is sent to other nodes.
    public enum Kind {
        CREATE,
        LIST,
        GET,
        LIST_PARKED,
        AWAIT,
        PAUSE,
        RESUME,
        RESET,
        DELETE,
        RETRY,
        SKIP,
        ADVANCE;

        /// {@return whether a second execution would have another effect, or another answer}
        boolean isUnsafeToRepeat() {
            return this == RESET || this == DELETE || this == RETRY || this == SKIP;
        }
    }

    /// The leader's answer.
    ///
    /// @param groupId that of the group in the request; 0 if there is none
    /// @param message the response of the API, unless it is refused
    public record Answer(long groupId, ByteString message, @Nullable Refusal refusal) {
        static Answer of(long groupId, MessageLite response) {
            return new Answer(groupId, response.toByteString(), null);
        }

        static Answer refused(Refusal refusal) {
            return new Answer(0, ByteString.EMPTY, refusal);
        }

        /// {@return the response}
        public <R> R as(Parser<R> parser) {
            return parse(parser, message);
        }

        void encode(ByteWriter out) {
            GroupCodec.flag(refusal == null, out);
            out.varint(groupId);
            out.raw(
                    (refusal == null ? message : refusal.toError().toByteString())
                            .asReadOnlyByteBuffer());
        }

        static Answer decode(ByteReader in) {
            boolean isDone = in.flag();
            Answer answer = new Answer(in.size(), ByteString.copyFrom(in.rest()), null);
            if (isDone) {
                return answer;
            }
            Error error = answer.as(Error.parser());
            return refused(
                    Refusal.of(
                            error.getCode() == ErrorCode.UNRECOGNIZED
                                    ? ErrorCode.COMMAND_REFUSED
                                    : error.getCode(),
                            error.getMessage(),
                            error.getMetadataMap()));
        }
    }

    /// {@return a request without places}
    public static LeaderRequest of(Kind kind, MessageLite message, List<String> prefixes) {
        return new LeaderRequest(
                kind,
                message.toByteString(),
                prefixes,
                null,
                new GroupPlaces.Write(-1, List.of(), -1));
    }

    public LeaderRequest with(GroupOrigin start) {
        return new LeaderRequest(kind, message, prefixes, start, write);
    }

    public LeaderRequest with(GroupPlaces.Write awaited) {
        return new LeaderRequest(kind, message, prefixes, origin, awaited);
    }

    <Q> Q as(Parser<Q> parser) {
        return parse(parser, message);
    }

    private static <T> T parse(Parser<T> parser, ByteString bytes) {
        try {
            return parser.parseFrom(bytes);
        } catch (InvalidProtocolBufferException e) {
            throw new MalformedDataException(String.valueOf(e.getMessage()));
        }
    }

    void encode(ByteWriter out) {
        GroupCodec.constant(kind, out);
        out.sized(message.asReadOnlyByteBuffer());
        out.strings(prefixes);
        GroupCodec.flag(origin != null, out);
        if (origin != null) {
            out.zigzag(origin.after());
            out.sized(origin.places());
        }
        out.zigzag(write.ordinal());
        GroupCodec.list(write.streams(), out, GroupCodec::stream);
        // Earlier releases end before it.
        out.zigzag(write.firstOrdinal());
    }

    static LeaderRequest decode(ByteReader in) {
        return new LeaderRequest(
                GroupCodec.constant(in, Kind.values()),
                ByteString.copyFrom(GroupCodec.bytes(in)),
                in.strings(),
                in.flag() ? GroupOrigin.of(in.zigzag(), GroupCodec.bytes(in)) : null,
                new GroupPlaces.Write(
                        in.zigzag(),
                        GroupCodec.list(in, GroupCodec::stream),
                        in.remaining() > 0 ? in.zigzag() : -1));
    }
}
