package io.ridgeline.runtime.group.leader;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.ridgeline.api.v1.Error;
import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.engine.group.GroupCodec;
import io.ridgeline.runtime.access.CallAccess;
import io.ridgeline.runtime.access.Permission;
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
/// @param requester the caller
/// @param origin the start of a new group, or of one that is reset or advanced. Without it,
///   `CREATE` only accepts an existing group
/// @param write the write to wait for
public record LeaderRequest(
        Kind kind,
        ByteString message,
        List<String> prefixes,
        Requester requester,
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
        ADVANCE,
        GAP,
        ACCESS;

        /// {@return whether a second execution would have another effect, or another answer}
        boolean isUnsafeToRepeat() {
            return this == RESET || this == DELETE || this == RETRY || this == SKIP;
        }
    }

    /// The user behind a request.
    ///
    /// @param user empty if logins are off, or if the request comes from an earlier release
    public record Requester(String user, boolean isOperator) {}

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

    /// {@return a request without places, for the streams that the caller may see}
    public static LeaderRequest of(Kind kind, MessageLite message, CallAccess caller) {
        return of(kind, message, caller, caller.streamPrefixes());
    }

    /// {@return a request without places, for the streams that the caller may operate}
    public static LeaderRequest ofOperator(Kind kind, MessageLite message, CallAccess caller) {
        return of(
                kind,
                message,
                caller,
                caller.operatesAllStreams() && caller.user().has(Permission.OPERATE)
                        ? List.of()
                        : caller.streamPrefixes());
    }

    private static LeaderRequest of(
            Kind kind, MessageLite message, CallAccess caller, List<String> prefixes) {
        return new LeaderRequest(
                kind,
                message.toByteString(),
                prefixes,
                new Requester(caller.userName(), caller.user().has(Permission.OPERATE)),
                null,
                new GroupPlaces.Write(-1, List.of(), -1));
    }

    public LeaderRequest with(GroupOrigin start) {
        return new LeaderRequest(kind, message, prefixes, requester, start, write);
    }

    public LeaderRequest with(GroupPlaces.Write awaited) {
        return new LeaderRequest(kind, message, prefixes, requester, origin, awaited);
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
        // Earlier releases end before one of these fields.
        out.zigzag(write.firstOrdinal());
        out.string(requester.user());
        GroupCodec.flag(requester.isOperator(), out);
    }

    static LeaderRequest decode(ByteReader in) {
        Kind kind = GroupCodec.constant(in, Kind.values());
        ByteString message = ByteString.copyFrom(GroupCodec.bytes(in));
        List<String> prefixes = in.strings();
        GroupOrigin origin = in.flag() ? GroupOrigin.of(in.zigzag(), GroupCodec.bytes(in)) : null;
        GroupPlaces.Write write =
                new GroupPlaces.Write(
                        in.zigzag(),
                        GroupCodec.list(in, GroupCodec::stream),
                        in.remaining() > 0 ? in.zigzag() : -1);
        Requester requester =
                in.remaining() > 0
                        ? new Requester(in.string(), in.flag())
                        : new Requester("", false);
        return new LeaderRequest(kind, message, prefixes, requester, origin, write);
    }
}
