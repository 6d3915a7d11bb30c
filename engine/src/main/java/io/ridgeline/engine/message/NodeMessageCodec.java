package io.ridgeline.engine.message;

import io.ridgeline.engine.message.NodeMessage.Clocks;
import io.ridgeline.engine.message.NodeMessage.CloseAnswer;
import io.ridgeline.engine.message.NodeMessage.CloseRequest;
import io.ridgeline.engine.message.NodeMessage.CopyingBucket;
import io.ridgeline.engine.message.NodeMessage.DigestEntry;
import io.ridgeline.engine.message.NodeMessage.ExecuteAnswer;
import io.ridgeline.engine.message.NodeMessage.ExecuteForward;
import io.ridgeline.engine.message.NodeMessage.Heartbeat;
import io.ridgeline.engine.message.NodeMessage.OutdatedIncarnation;
import io.ridgeline.engine.message.NodeMessage.Phase;
import io.ridgeline.engine.message.NodeMessage.ReadIndexAnswer;
import io.ridgeline.engine.message.NodeMessage.ReadIndexForward;
import io.ridgeline.engine.request.AppendCondition;
import io.ridgeline.engine.request.Expectation;
import io.ridgeline.engine.request.PartitionPosition;
import io.ridgeline.engine.request.QueryCondition;
import io.ridgeline.engine.request.StreamCondition;
import io.ridgeline.engine.request.TransactionAttempt;
import io.ridgeline.engine.request.TransactionStep;
import io.ridgeline.engine.state.ClosedTime;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.ProtocolVersions;
import io.ridgeline.spi.codec.ByteReader;
import io.ridgeline.spi.codec.ByteWriter;
import io.ridgeline.spi.codec.MalformedDataException;
import io.ridgeline.spi.event.Query;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Transaction;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Encodes messages between nodes: their fields in the order of their records.
final class NodeMessageCodec {
    static final int FIRST_TYPE = 64;

    private static final int HEARTBEAT = 64;
    private static final int FORWARD = 65;
    private static final int ANSWER = 66;
    private static final int OUTDATED = 67;
    static final int READ_FORWARD = 68;
    static final int READ_ANSWER = 69;
    private static final int CLOCKS = 70;
    private static final int CLOSE_REQUEST = 71;
    private static final int CLOSE_ANSWER = 72;
    private static final int COPYING_BUCKET = 73;

    private static final int ANY = 0;
    private static final int NO_STREAM = 1;
    private static final int EXISTS = 2;
    private static final int EXACT = 3;
    private static final int EMPTY = 4;
    private static final int NOT_EMPTY = 5;
    private static final int NOT_TRIMMED = 6;
    private static final int SKIPPED_AT_MOST = 7;

    // An unknown kind of condition is refused, never ignored.
    private static final int STREAM_CONDITION = 1;
    private static final int QUERY_CONDITION = 2;

    private static final List<TransactionStep.Kind> STEPS = List.of(TransactionStep.Kind.values());

    private NodeMessageCodec() {}

    static int encode(NodeMessage message, ByteWriter out) {
        return switch (message) {
            case Heartbeat heartbeat -> {
                out.varint(heartbeat.sequence());
                out.u64(heartbeat.echoStartedAt());
                out.varint(heartbeat.echo());
                out.varint(heartbeat.versions().min());
                out.varint(heartbeat.versions().max());
                out.u64(heartbeat.diskStalledNanos());
                out.u8(heartbeat.complete() ? 1 : 0);
                out.varint(heartbeat.digest().size());
                for (DigestEntry entry : heartbeat.digest()) {
                    digest(entry, out);
                }
                yield HEARTBEAT;
            }
            case ExecuteForward forward -> {
                out.varint(forward.requestId());
                out.u32(forward.partition().value());
                out.varint(forward.hops());
                nodes(forward.tried(), out);
                out.varint(Math.max(0, forward.remainingNanos()));
                conditions(forward.conditions(), false, out);
                out.varint(forward.transaction().lengthBytes());
                out.raw(forward.transaction().payload());
                out.u64(forward.receiverStartedAt());
                TransactionStep step = forward.step();
                out.u8(step == null ? 0 : 1);
                if (step != null) {
                    out.u8(STEPS.indexOf(step.kind()));
                    step.attempt().encode(out);
                }
                if (count(forward.conditions(), true) == 0) {
                    PartitionMessageCodec.lastTime(forward.after(), out);
                } else {
                    out.u64(forward.after());
                    conditions(forward.conditions(), true, out);
                }
                yield FORWARD;
            }
            case ExecuteAnswer answer -> {
                out.varint(answer.requestId());
                AppendResultCodec.encode(answer.result(), out);
                yield ANSWER;
            }
            case OutdatedIncarnation(long newest) -> {
                out.u64(newest);
                yield OUTDATED;
            }
            case ReadIndexForward forward -> {
                out.varint(forward.requestId());
                out.u32(forward.partition().value());
                out.varint(Math.max(0, forward.remainingNanos()));
                out.u8(forward.partitionKey() == null ? 0 : 1);
                if (forward.partitionKey() != null) {
                    out.string(forward.partitionKey());
                }
                out.u8(forward.follower() == null ? 0 : 1);
                if (forward.follower() != null) {
                    PartitionMessageCodec.header(forward.follower(), out);
                }
                yield READ_FORWARD;
            }
            case ReadIndexAnswer answer -> {
                out.varint(answer.requestId());
                ReadIndexResultCodec.encode(answer.result(), out);
                yield READ_ANSWER;
            }
            case CopyingBucket _ -> COPYING_BUCKET;
            case Clocks(long latest, long wallMicros) -> {
                out.u64(latest);
                out.u64(wallMicros);
                yield CLOCKS;
            }
            case CloseRequest(long time) -> {
                out.u64(time);
                yield CLOSE_REQUEST;
            }
            case CloseAnswer(List<ClosedTime> closed) -> {
                out.varint(closed.size());
                closed.forEach(each -> closedTime(each, out));
                yield CLOSE_ANSWER;
            }
        };
    }

    static @Nullable Message decode(int type, ByteReader in) {
        return switch (type) {
            case HEARTBEAT -> {
                long sequence = in.size();
                long echoStartedAt = in.u64();
                long echo = in.size();
                ProtocolVersions versions = versions(in.small(), in.small());
                long stalled = in.u64();
                boolean complete = in.flag();
                int count = in.count(11);
                List<DigestEntry> digest = new ArrayList<>(count);
                for (int i = 0; i < count; i++) {
                    digest.add(digest(in));
                }
                yield new Heartbeat(
                        sequence, echoStartedAt, echo, versions, stalled, complete, digest);
            }
            case FORWARD -> forward(in);
            case ANSWER -> new ExecuteAnswer(in.size(), AppendResultCodec.decode(in));
            case OUTDATED -> new OutdatedIncarnation(in.u64());
            case READ_FORWARD ->
                    new ReadIndexForward(
                            in.size(),
                            new PartitionId(in.u32()),
                            in.size(),
                            isAbsent(in) ? null : in.string(),
                            isAbsent(in) ? null : PartitionMessageCodec.header(in));
            case READ_ANSWER -> new ReadIndexAnswer(in.size(), ReadIndexResultCodec.decode(in));
            case CLOCKS -> new Clocks(in.u64(), in.u64());
            case COPYING_BUCKET -> new CopyingBucket();
            case CLOSE_REQUEST -> new CloseRequest(in.u64());
            case CLOSE_ANSWER -> new CloseAnswer(closedTimes(in));
            default -> null;
        };
    }

    private static ExecuteForward forward(ByteReader in) {
        long requestId = in.size();
        PartitionId partition = new PartitionId(in.u32());
        int hops = in.small();
        List<NodeId> tried = nodes(in);
        long remaining = in.size();
        List<AppendCondition> conditions = conditions(in);
        Transaction transaction = transaction(in);
        long receiverStartedAt = in.u64();
        TransactionStep step =
                isAbsent(in)
                        ? null
                        : new TransactionStep(
                                STEPS.get(in.place(STEPS.size())), TransactionAttempt.decode(in));
        long after = PartitionMessageCodec.lastTime(in);
        if (in.remaining() > 0) {
            conditions.addAll(conditions(in));
        }
        return new ExecuteForward(
                requestId,
                partition,
                hops,
                tried,
                remaining,
                conditions,
                transaction,
                receiverStartedAt,
                step,
                after);
    }

    /// Reads the flag before an optional field, at which the messages of earlier versions end.
    private static boolean isAbsent(ByteReader in) {
        return in.remaining() == 0 || !in.flag();
    }

    private static ProtocolVersions versions(int min, int max) {
        try {
            return new ProtocolVersions(min, max);
        } catch (IllegalArgumentException e) {
            throw new MalformedDataException(e);
        }
    }

    private static Transaction transaction(ByteReader in) {
        return Transaction.parse(in.raw(in.count(1)));
    }

    private static void digest(DigestEntry entry, ByteWriter out) {
        out.u32(entry.partition().value());
        out.varint(entry.history());
        out.varint(entry.epoch());
        out.u8(entry.phase().code());
        PartitionMessageCodec.position(entry.last(), out);
        PartitionMessageCodec.position(entry.watermark(), out);
    }

    private static DigestEntry digest(ByteReader in) {
        return new DigestEntry(
                new PartitionId(in.u32()),
                in.small(),
                in.size(),
                Phase.of(in.u8()),
                PartitionMessageCodec.position(in),
                PartitionMessageCodec.position(in));
    }

    private static void closedTime(ClosedTime closed, ByteWriter out) {
        out.u32(closed.partition().value());
        out.varint(closed.history());
        out.u64(closed.time());
        PartitionMessageCodec.position(closed.position(), out);
        out.zigzag(closed.lastSequence());
    }

    private static List<ClosedTime> closedTimes(ByteReader in) {
        List<ClosedTime> closed = new ArrayList<>();
        for (int left = in.count(16); left > 0; left--) {
            closed.add(
                    new ClosedTime(
                            new PartitionId(in.u32()),
                            in.small(),
                            in.u64(),
                            PartitionMessageCodec.position(in),
                            in.zigzag()));
        }
        return closed;
    }

    static void nodes(List<NodeId> nodes, ByteWriter out) {
        out.varint(nodes.size());
        for (NodeId node : nodes) {
            out.string(node.name());
        }
    }

    static List<NodeId> nodes(ByteReader in) {
        int count = in.count(2);
        List<NodeId> nodes = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            nodes.add(node(in.string()));
        }
        return nodes;
    }

    /// A node that may be unknown; an empty name stands for it.
    static void optionalNode(@Nullable NodeId node, ByteWriter out) {
        out.string(node == null ? "" : node.name());
    }

    static @Nullable NodeId optionalNode(ByteReader in) {
        String name = in.string();
        return name.isEmpty() ? null : node(name);
    }

    static NodeId node(String name) {
        try {
            return new NodeId(name);
        } catch (IllegalArgumentException e) {
            throw new MalformedDataException(e);
        }
    }

    /// Conditions on skipped events go to the end of a message, where older releases ignore them.
    /// The protocol version does not tell whether the receiver knows them (S4).
    private static boolean isTrailing(AppendCondition condition) {
        return condition instanceof StreamCondition(_, Expectation.SkippedAtMost _);
    }

    private static int count(List<AppendCondition> conditions, boolean trailing) {
        int count = 0;
        for (AppendCondition condition : conditions) {
            if (isTrailing(condition) == trailing) {
                count++;
            }
        }
        return count;
    }

    private static void conditions(
            List<AppendCondition> conditions, boolean trailing, ByteWriter out) {
        out.varint(count(conditions, trailing));
        for (AppendCondition condition : conditions) {
            if (isTrailing(condition) == trailing) {
                condition(condition, out);
            }
        }
    }

    private static List<AppendCondition> conditions(ByteReader in) {
        int count = in.count(3);
        List<AppendCondition> conditions = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            conditions.add(condition(in));
        }
        return conditions;
    }

    private static void condition(AppendCondition condition, ByteWriter out) {
        switch (condition) {
            case StreamCondition(StreamKey stream, Expectation expect) -> {
                out.u8(STREAM_CONDITION);
                stream(stream, out);
                expectation(expect, out);
            }
            case QueryCondition(Query query, PartitionPosition after) -> {
                out.u8(QUERY_CONDITION);
                QueryCodec.encode(query, out);
                out.u8(after == null ? 0 : 1);
                if (after != null) {
                    out.u32(after.partition().value());
                    out.u32(after.history());
                    out.zigzag(after.sequence());
                }
            }
        }
    }

    private static AppendCondition condition(ByteReader in) {
        int kind = in.u8();
        return switch (kind) {
            case STREAM_CONDITION -> new StreamCondition(stream(in), expectation(in));
            case QUERY_CONDITION ->
                    new QueryCondition(
                            QueryCodec.decode(in),
                            in.flag()
                                    ? new PartitionPosition(
                                            new PartitionId(in.u32()), in.u32(), in.zigzag())
                                    : null);
            default -> throw new MalformedDataException("append condition of kind " + kind);
        };
    }

    static void stream(StreamKey stream, ByteWriter out) {
        out.string(stream.partitionKey());
        out.string(stream.stream());
    }

    static StreamKey stream(ByteReader in) {
        return new StreamKey(in.string(), in.string());
    }

    static void expectation(Expectation expectation, ByteWriter out) {
        switch (expectation) {
            case Expectation.Any _ -> out.u8(ANY);
            case Expectation.NoStream _ -> out.u8(NO_STREAM);
            case Expectation.StreamExists _ -> out.u8(EXISTS);
            case Expectation.Empty _ -> out.u8(EMPTY);
            case Expectation.NotEmpty _ -> out.u8(NOT_EMPTY);
            case Expectation.NotTrimmed(long version) -> {
                out.u8(NOT_TRIMMED);
                out.varint(version);
            }
            case Expectation.SkippedAtMost(long count) -> {
                out.u8(SKIPPED_AT_MOST);
                out.varint(count);
            }
            case Expectation.ExactVersion(long version) -> {
                out.u8(EXACT);
                out.varint(version);
            }
        }
    }

    static Expectation expectation(ByteReader in) {
        int kind = in.u8();
        return switch (kind) {
            case ANY -> new Expectation.Any();
            case NO_STREAM -> new Expectation.NoStream();
            case EXISTS -> new Expectation.StreamExists();
            case EMPTY -> new Expectation.Empty();
            case NOT_EMPTY -> new Expectation.NotEmpty();
            case NOT_TRIMMED -> new Expectation.NotTrimmed(in.size());
            case SKIPPED_AT_MOST -> new Expectation.SkippedAtMost(in.size());
            case EXACT -> new Expectation.ExactVersion(in.size());
            default -> throw new MalformedDataException("expectation of kind " + kind);
        };
    }
}
