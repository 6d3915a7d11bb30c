package io.ridgeline.engine.message;

import io.ridgeline.engine.message.FromCoordinator.ConfirmTransaction;
import io.ridgeline.engine.message.FromCoordinator.HorizonRequest;
import io.ridgeline.engine.message.FromCoordinator.MemoryLost;
import io.ridgeline.engine.message.FromCoordinator.RemovalConsent;
import io.ridgeline.engine.message.FromCoordinator.ReplicateWrite;
import io.ridgeline.engine.message.FromCoordinator.RoundRequest;
import io.ridgeline.engine.message.FromCoordinator.TransferConsent;
import io.ridgeline.engine.message.Sync.PartitionSyncRequest;
import io.ridgeline.engine.message.Sync.PartitionSyncResponse;
import io.ridgeline.engine.message.Takeover.PollAnswer;
import io.ridgeline.engine.message.Takeover.PollHandover;
import io.ridgeline.engine.message.Takeover.PollRequest;
import io.ridgeline.engine.message.Takeover.RecoveryNotice;
import io.ridgeline.engine.message.Takeover.TakeoverPromise;
import io.ridgeline.engine.message.Takeover.TakeoverRefusal;
import io.ridgeline.engine.message.Takeover.TakeoverRequest;
import io.ridgeline.engine.message.ToCoordinator.HorizonGrant;
import io.ridgeline.engine.message.ToCoordinator.RemovalRequest;
import io.ridgeline.engine.message.ToCoordinator.ReplicateRefusal;
import io.ridgeline.engine.message.ToCoordinator.ReplicateWriteAck;
import io.ridgeline.engine.message.ToCoordinator.RoundAnswer;
import io.ridgeline.engine.message.ToCoordinator.Superseded;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.codec.ByteReader;
import io.ridgeline.spi.codec.ByteWriter;
import io.ridgeline.spi.codec.MalformedDataException;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.LogPosition;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Encodes messages between replicas: the header (u32 partition, varint history, varint epoch, 16
/// bytes storage id), then the fields in the order of their records. Positions are two varints,
/// entries a varint count and their own encoding.
final class PartitionMessageCodec {
    private static final int WRITE = 1;
    private static final int ACK = 2;
    private static final int REFUSAL = 3;
    private static final int SUPERSEDED = 4;
    private static final int CONFIRM = 5;
    private static final int SYNC_REQUEST = 6;
    private static final int SYNC_RESPONSE = 7;
    private static final int POLL_REQUEST = 8;
    private static final int POLL_ANSWER = 9;
    private static final int TAKEOVER_REQUEST = 10;
    private static final int TAKEOVER_PROMISE = 11;
    private static final int TAKEOVER_REFUSAL = 12;
    private static final int TURN_PASSED = 13;
    private static final int TRANSFER_CONSENT = 14;
    private static final int ROUND_REQUEST = 15;
    private static final int ROUND_ANSWER = 16;
    private static final int MEMORY_LOST = 17;
    private static final int REMOVAL_REQUEST = 18;
    private static final int REMOVAL_CONSENT = 19;
    private static final int HORIZON_REQUEST = 20;
    private static final int HORIZON_GRANT = 21;
    private static final int RECOVERY_NOTICE = 22;

    private PartitionMessageCodec() {}

    /// Writes the body of a message.
    ///
    /// @return the number of its type
    static int encode(Message message, ByteWriter out) {
        return switch (message) {
            case PartitionMessage about -> {
                header(about.header(), out);
                yield body(about, out);
            }
            case NodeMessage between -> NodeMessageCodec.encode(between, out);
        };
    }

    /// {@return whether a type of message only serves to find a read index}
    static boolean isRead(int type) {
        return type == ROUND_REQUEST
                || type == ROUND_ANSWER
                || type == NodeMessageCodec.READ_FORWARD
                || type == NodeMessageCodec.READ_ANSWER;
    }

    static boolean isWatermark(int type) {
        return type == CONFIRM;
    }

    static Header header(ByteReader in) {
        return new Header(new PartitionId(in.u32()), in.small(), in.size(), in.uuid());
    }

    static void header(Header header, ByteWriter out) {
        out.u32(header.partition().value());
        out.varint(header.history());
        out.varint(header.epoch());
        out.uuid(header.storageId());
    }

    private static int body(PartitionMessage message, ByteWriter out) {
        return switch (message) {
            case ReplicateWrite(_, LogPosition previous, LogPosition mark, List<Entry> entries) -> {
                position(previous, out);
                position(mark, out);
                entries(entries, out);
                yield WRITE;
            }
            case ReplicateWriteAck(_, long durableIndex, long endIndex, boolean damaged) -> {
                out.varint(durableIndex);
                out.varint(endIndex);
                if (damaged) {
                    out.u8(1);
                }
                yield ACK;
            }
            case ReplicateRefusal(_, long previousIndex, LogPosition last, long conflict) -> {
                out.varint(previousIndex);
                position(last, out);
                out.varint(conflict);
                yield REFUSAL;
            }
            case Superseded(_, long refusedEpoch) -> {
                out.varint(refusedEpoch);
                yield SUPERSEDED;
            }
            case ConfirmTransaction(_, LogPosition watermark) -> {
                position(watermark, out);
                yield CONFIRM;
            }
            case PartitionSyncRequest(_, SyncPurpose purpose, LogPosition previous, long last) -> {
                out.u8(purpose.code());
                position(previous, out);
                out.varint(last);
                yield SYNC_REQUEST;
            }
            case PartitionSyncResponse page -> {
                out.u8(page.purpose().code());
                position(page.previous(), out);
                out.u8(page.matches() ? 1 : 0);
                out.varint(page.conflictIndex());
                position(page.sourceLast(), out);
                position(page.confirmed(), out);
                entries(page.entries(), out);
                if (page.isSourceIdle()) {
                    out.u8(1);
                }
                yield SYNC_RESPONSE;
            }
            case PollRequest(_, long nonce) -> {
                out.u64(nonce);
                yield POLL_REQUEST;
            }
            case PollAnswer answer -> {
                out.u64(answer.nonce());
                out.u8(answer.gone() ? 1 : 0);
                out.u8(answer.voter() ? 1 : 0);
                out.u8(answer.sound() ? 1 : 0);
                position(answer.last(), out);
                position(answer.watermark(), out);
                yield POLL_ANSWER;
            }
            case TakeoverRequest(_, boolean first, List<UUID> members) -> {
                out.u8(first ? 1 : 0);
                out.varint(members.size());
                members.forEach(out::uuid);
                yield TAKEOVER_REQUEST;
            }
            case TakeoverPromise(_, LogPosition last, LogPosition watermark, long ceiling) -> {
                position(last, out);
                position(watermark, out);
                lastTime(ceiling, out);
                yield TAKEOVER_PROMISE;
            }
            case TakeoverRefusal(_, long refusedEpoch, boolean blank) -> {
                out.varint(refusedEpoch);
                out.u8(blank ? 1 : 0);
                yield TAKEOVER_REFUSAL;
            }
            case PollHandover _ -> TURN_PASSED;
            case TransferConsent(_, boolean placed) -> {
                out.u8(placed ? 1 : 0);
                yield TRANSFER_CONSENT;
            }
            case RoundRequest(_, long round) -> {
                out.varint(round);
                yield ROUND_REQUEST;
            }
            case RoundAnswer(_, long round) -> {
                out.varint(round);
                yield ROUND_ANSWER;
            }
            case MemoryLost(_, long acknowledgedIndex) -> {
                out.varint(acknowledgedIndex);
                yield MEMORY_LOST;
            }
            case HorizonRequest(_, long round, long time) -> {
                out.varint(round);
                out.u64(time);
                yield HORIZON_REQUEST;
            }
            case HorizonGrant(_, long round) -> {
                out.varint(round);
                yield HORIZON_GRANT;
            }
            case RecoveryNotice(_, int number, long epoch) -> {
                out.varint(number);
                out.varint(epoch);
                yield RECOVERY_NOTICE;
            }
            case RemovalRequest _ -> REMOVAL_REQUEST;
            case RemovalConsent(_, UUID removed) -> {
                out.uuid(removed);
                yield REMOVAL_CONSENT;
            }
        };
    }

    /// {@return the message, or null if the type is unknown}
    static @Nullable Message decode(int type, ByteReader in) {
        if (type >= NodeMessageCodec.FIRST_TYPE) {
            return NodeMessageCodec.decode(type, in);
        }
        if (type < WRITE || type > RECOVERY_NOTICE) {
            return null;
        }
        Header header = header(in);
        return switch (type) {
            case WRITE -> new ReplicateWrite(header, position(in), position(in), entries(in));
            case ACK ->
                    new ReplicateWriteAck(
                            header, in.size(), in.size(), in.remaining() > 0 && in.flag());
            case REFUSAL -> new ReplicateRefusal(header, in.size(), position(in), in.size());
            case SUPERSEDED -> new Superseded(header, in.size());
            case CONFIRM -> new ConfirmTransaction(header, position(in));
            case SYNC_REQUEST ->
                    new PartitionSyncRequest(
                            header, SyncPurpose.of(in.u8()), position(in), in.size());
            case SYNC_RESPONSE ->
                    new PartitionSyncResponse(
                            header,
                            SyncPurpose.of(in.u8()),
                            position(in),
                            in.flag(),
                            in.size(),
                            position(in),
                            position(in),
                            entries(in),
                            in.remaining() > 0 && in.flag());
            case POLL_REQUEST -> new PollRequest(header, in.u64());
            case POLL_ANSWER ->
                    new PollAnswer(
                            header,
                            in.u64(),
                            in.flag(),
                            in.flag(),
                            in.flag(),
                            position(in),
                            position(in));
            case TAKEOVER_REQUEST -> new TakeoverRequest(header, in.flag(), uuids(in));
            case TAKEOVER_PROMISE ->
                    new TakeoverPromise(header, position(in), position(in), lastTime(in));
            case TAKEOVER_REFUSAL -> new TakeoverRefusal(header, in.size(), in.flag());
            case TURN_PASSED -> new PollHandover(header);
            case TRANSFER_CONSENT -> new TransferConsent(header, in.flag());
            case ROUND_REQUEST -> new RoundRequest(header, in.size());
            case ROUND_ANSWER -> new RoundAnswer(header, in.size());
            case MEMORY_LOST -> new MemoryLost(header, in.size());
            case REMOVAL_REQUEST -> new RemovalRequest(header);
            case REMOVAL_CONSENT -> new RemovalConsent(header, in.uuid());
            case HORIZON_REQUEST -> new HorizonRequest(header, in.size(), in.u64());
            case HORIZON_GRANT -> new HorizonGrant(header, in.size());
            case RECOVERY_NOTICE -> new RecoveryNotice(header, in.small(), in.size());
            default -> throw new MalformedDataException("no decoder for message type " + type);
        };
    }

    static void position(LogPosition position, ByteWriter out) {
        out.varint(position.index());
        out.varint(position.epoch());
    }

    static LogPosition position(ByteReader in) {
        return new LogPosition(in.size(), in.size());
    }

    /// A time at the end of a message, where those of earlier versions have none. 0 is left out.
    static void lastTime(long time, ByteWriter out) {
        if (time != 0) {
            out.u64(time);
        }
    }

    static long lastTime(ByteReader in) {
        return in.remaining() < Long.BYTES ? 0 : in.u64();
    }

    private static List<UUID> uuids(ByteReader in) {
        int count = in.count(2 * Long.BYTES);
        List<UUID> ids = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            ids.add(in.uuid());
        }
        return ids;
    }

    private static void entries(List<Entry> entries, ByteWriter out) {
        out.varint(entries.size());
        int length = 0;
        for (int i = 0; i < entries.size(); i++) {
            length += entries.get(i).lengthBytes();
        }
        out.ensure(length);
        for (int i = 0; i < entries.size(); i++) {
            out.raw(entries.get(i).encoded());
        }
    }

    private static List<Entry> entries(ByteReader in) {
        int count = in.count(Entry.HEADER_BYTES);
        List<Entry> entries = new ArrayList<>(count);
        ByteBuffer rest = in.rest();
        for (int i = 0; i < count; i++) {
            entries.add(Entry.decode(rest));
        }
        in.skip(rest.position());
        return entries;
    }
}
