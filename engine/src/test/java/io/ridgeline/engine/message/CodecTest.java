package io.ridgeline.engine.message;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ridgeline.engine.message.FromCoordinator.ConfirmTransaction;
import io.ridgeline.engine.message.FromCoordinator.HorizonRequest;
import io.ridgeline.engine.message.FromCoordinator.MemoryLost;
import io.ridgeline.engine.message.FromCoordinator.RemovalConsent;
import io.ridgeline.engine.message.FromCoordinator.ReplicateWrite;
import io.ridgeline.engine.message.FromCoordinator.RoundRequest;
import io.ridgeline.engine.message.FromCoordinator.TransferConsent;
import io.ridgeline.engine.message.NodeMessage.Clocks;
import io.ridgeline.engine.message.NodeMessage.CloseAnswer;
import io.ridgeline.engine.message.NodeMessage.CloseRequest;
import io.ridgeline.engine.message.NodeMessage.DigestEntry;
import io.ridgeline.engine.message.NodeMessage.ExecuteAnswer;
import io.ridgeline.engine.message.NodeMessage.ExecuteForward;
import io.ridgeline.engine.message.NodeMessage.Heartbeat;
import io.ridgeline.engine.message.NodeMessage.OutdatedIncarnation;
import io.ridgeline.engine.message.NodeMessage.Phase;
import io.ridgeline.engine.message.NodeMessage.ReadIndexAnswer;
import io.ridgeline.engine.message.NodeMessage.ReadIndexForward;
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
import io.ridgeline.engine.request.AppendCondition;
import io.ridgeline.engine.request.AppendResult;
import io.ridgeline.engine.request.Expectation;
import io.ridgeline.engine.request.PartitionPosition;
import io.ridgeline.engine.request.QueryCondition;
import io.ridgeline.engine.request.ReadIndexResult;
import io.ridgeline.engine.request.StreamCondition;
import io.ridgeline.engine.request.StreamVersions;
import io.ridgeline.engine.request.TransactionAttempt;
import io.ridgeline.engine.request.TransactionStep;
import io.ridgeline.engine.state.ClosedTime;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.ProtocolVersions;
import io.ridgeline.spi.codec.ByteWriter;
import io.ridgeline.spi.codec.MalformedDataException;
import io.ridgeline.spi.event.NewEvent;
import io.ridgeline.spi.event.Ordinals;
import io.ridgeline.spi.event.Query;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Tag;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.LogPosition;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// The binary encoding of messages.
class CodecTest {
    private static final UUID CLUSTER = new UUID(11, 12);
    private static final PartitionId P = new PartitionId(7);
    private static final Header H = new Header(P, 1, 300, new UUID(1, 2));
    private static final StreamKey S = new StreamKey("key", "s");

    private static LogPosition at(long index, long epoch) {
        return new LogPosition(index, epoch);
    }

    private static Transaction transaction() {
        return Transaction.of(
                "key",
                List.of(
                        new NewEvent(
                                new UUID(3, 4),
                                "s",
                                "opened",
                                "",
                                1_000,
                                0,
                                List.of(new Tag("a", "b")),
                                ByteBuffer.allocate(0),
                                ByteBuffer.wrap("{}".getBytes(StandardCharsets.UTF_8)))));
    }

    private static Entry entry() {
        Transaction transaction = transaction();
        transaction.assign(40, new long[] {5});
        return Entry.of(P, at(9, 2), transaction);
    }

    /// One message of each type, and of each variant with a different layout.
    static Map<String, Message> samples() {
        Map<String, Message> all = new LinkedHashMap<>();
        all.put("write", new ReplicateWrite(H, at(8, 2), at(6, 1), List.of(entry())));
        all.put("write-empty", new ReplicateWrite(H, at(0, 0), at(0, 0), List.of()));
        all.put("ack", new ReplicateWriteAck(H, 9, 12));
        all.put("refusal", new ReplicateRefusal(H, 8, at(7, 2), 5));
        all.put("superseded", new Superseded(H, 299));
        all.put("confirm", new ConfirmTransaction(H, at(9, 2)));
        all.put("sync-request", new PartitionSyncRequest(H, SyncPurpose.REPAIR, at(8, 2), 99));
        all.put(
                "sync-response",
                new PartitionSyncResponse(
                        H,
                        SyncPurpose.ADOPT,
                        at(8, 2),
                        true,
                        0,
                        at(9, 2),
                        at(8, 2),
                        List.of(entry()),
                        false));
        all.put(
                "sync-response-idle",
                new PartitionSyncResponse(
                        H,
                        SyncPurpose.ADOPT,
                        at(8, 2),
                        true,
                        0,
                        at(9, 2),
                        at(8, 2),
                        List.of(entry()),
                        true));
        all.put("poll-request", new PollRequest(H, -5));
        all.put("poll-answer", new PollAnswer(H, -5, true, false, true, at(9, 2), at(8, 2)));
        all.put("takeover-request", new TakeoverRequest(H, true, List.of(new UUID(1, 2))));
        all.put("takeover-promise", new TakeoverPromise(H, at(9, 2), at(8, 2), 0));
        all.put("takeover-refusal", new TakeoverRefusal(H, 299, false));
        all.put("turn-passed", new PollHandover(H));
        all.put("recovery-notice", new RecoveryNotice(H, 2, 135_168));
        all.put("transfer-consent", new TransferConsent(H, true));
        all.put("round-request", new RoundRequest(H, 77));
        all.put("round-answer", new RoundAnswer(H, 77));
        all.put("memory-lost", new MemoryLost(H, 12));
        all.put("ack-damaged", new ReplicateWriteAck(H, 9, 12, true));
        all.put("removal-request", new RemovalRequest(H));
        all.put("removal-consent", new RemovalConsent(H, new UUID(1, 2)));
        all.put(
                "heartbeat",
                new Heartbeat(
                        8,
                        1_700_000_000_000L,
                        7,
                        new ProtocolVersions(1, 2),
                        -1,
                        true,
                        List.of(
                                new DigestEntry(
                                        P, 1, 300, Phase.COORDINATING, at(9, 2), at(8, 2)))));
        all.put(
                "forward",
                new ExecuteForward(
                        6,
                        P,
                        1,
                        List.of(new NodeId("a")),
                        5_000,
                        List.of(
                                new StreamCondition(S, new Expectation.Any()),
                                new StreamCondition(S, new Expectation.NoStream()),
                                new StreamCondition(S, new Expectation.StreamExists()),
                                new StreamCondition(S, new Expectation.ExactVersion(4))),
                        transaction(),
                        1_700_000_000_002L,
                        null,
                        0));
        results().forEach((name, result) -> all.put(name, new ExecuteAnswer(6, result)));
        all.put("outdated", new OutdatedIncarnation(1_700_000_000_000L));
        all.put("read-forward", new ReadIndexForward(6, P, 5_000, null, null));
        readResults().forEach((name, result) -> all.put(name, new ReadIndexAnswer(6, result)));
        addVersionsThreeAndFour(all);
        addVersionSix(all);
        return all;
    }

    private static void addVersionSix(Map<String, Message> all) {
        long time = Ordinals.TIME_MIN + 0x0102030405L;
        Transaction timed = transaction();
        timed.assign(40, new long[] {5});
        all.put(
                "write-timed",
                new ReplicateWrite(
                        H,
                        at(8, 2),
                        at(6, 1),
                        List.of(Entry.of(P, at(9, 2), timed.committedAt(time)))));
        all.put("takeover-promise-ceiling", new TakeoverPromise(H, at(9, 2), at(8, 2), time));
        all.put("horizon-request", new HorizonRequest(H, 77, time));
        all.put("horizon-grant", new HorizonGrant(H, 77));
        all.put(
                "forward-after",
                new ExecuteForward(
                        6, P, 1, List.of(), 5_000, List.of(), transaction(), 2, null, time));
        all.put(
                "forward-step-after",
                new ExecuteForward(
                        6,
                        P,
                        1,
                        List.of(),
                        5_000,
                        List.of(),
                        transaction(),
                        2,
                        new TransactionStep(
                                TransactionStep.Kind.PREPARE,
                                new TransactionAttempt(
                                        "t/2/2", "y", new UUID(3, 4), -5, 1, 7, -8, 9)),
                        time));
        all.put(
                "appended-timed",
                new ExecuteAnswer(
                        6,
                        new AppendResult.Appended(
                                P, 1, 40, 41, List.of(new StreamVersions(S, 5, 6)), false, time)));
        all.put("prepared-timed", new ExecuteAnswer(6, new AppendResult.Prepared(P, time)));
        all.put("clocks", new Clocks(time, 1_700_000_000_000_000L));
        all.put("copying-bucket", new NodeMessage.CopyingBucket());
        all.put("close-request", new CloseRequest(time));
        all.put(
                "close-answer",
                new CloseAnswer(
                        List.of(
                                new ClosedTime(P, 1, time, at(9, 2), 40),
                                new ClosedTime(new PartitionId(8), 0, time + 1, at(2, 1), -1))));
    }

    private static void addVersionsThreeAndFour(Map<String, Message> all) {
        Query query = new Query(List.of(new Query.Item(List.of("T"), List.of(new Tag("k", "v")))));
        TransactionAttempt attempt =
                new TransactionAttempt("t/2/2", "y", new UUID(3, 4), -5, 1, 7, -8, 9);
        for (TransactionStep.Kind kind : TransactionStep.Kind.values()) {
            all.put(
                    "forward-" + kind,
                    new ExecuteForward(
                            6,
                            P,
                            1,
                            List.of(),
                            5_000,
                            List.of(
                                    new QueryCondition(query, new PartitionPosition(P, 1, -1)),
                                    new QueryCondition(Query.ALL, null)),
                            transaction(),
                            2,
                            new TransactionStep(kind, attempt),
                            0));
        }
        Stream.of(
                        new AppendResult.QueryConflict(P, 1, 40, new UUID(3, 4), "s", 5, "T"),
                        new AppendResult.StreamDeleted(P, new StreamKey("k", "s")),
                        new AppendResult.ConditionTooWide(P, -1),
                        new AppendResult.PositionInvalid(P),
                        new AppendResult.UpgradeRequired(P, 3),
                        new AppendResult.Locked(P, "x"),
                        new AppendResult.Prepared(P, 0),
                        new AppendResult.Released(P),
                        new AppendResult.Aborted(P, 1, 7))
                .forEach(result ->
                        all.put(
                                "answer-" + result.getClass().getSimpleName(),
                                new ExecuteAnswer(6, result)));
        all.put("read-forward-key", new ReadIndexForward(6, P, 5_000, "x", null));
        all.put(
                "read-forward-follower",
                new ReadIndexForward(6, P, 5_000, null, new Header(P, 1, 2, new UUID(3, 4))));
        all.put("read-locked", new ReadIndexAnswer(6, new ReadIndexResult.Locked(P)));
    }

    private static Map<String, ReadIndexResult> readResults() {
        Map<String, ReadIndexResult> all = new LinkedHashMap<>();
        all.put("read-ready", new ReadIndexResult.Ready(P, 1, at(9, 2), -1));
        all.put("read-not-coordinator", new ReadIndexResult.NotCoordinator(P, null, 300));
        all.put("read-no-quorum", new ReadIndexResult.QuorumUnavailable(P, 2, 1));
        all.put("read-overloaded", new ReadIndexResult.Overloaded(P, "waitingMax", 1_000));
        all.put("read-timed-out", new ReadIndexResult.TimedOut(P, 41, new NodeId("a")));
        all.put("read-other-history", new ReadIndexResult.OtherHistory(P, 2));
        all.put("read-unknown-partition", new ReadIndexResult.UnknownPartition(P));
        all.put("read-stopped", new ReadIndexResult.Stopped(P));
        return all;
    }

    private static Map<String, AppendResult> results() {
        Map<String, AppendResult> all = new LinkedHashMap<>();
        all.put(
                "appended",
                new AppendResult.Appended(
                        P, 1, 40, 41, List.of(new StreamVersions(S, 5, 6)), true, 0));
        all.put(
                "version-conflict",
                new AppendResult.VersionConflict(P, S, new Expectation.NoStream(), -1));
        for (AppendResult.EventIdConflict.Reason reason :
                AppendResult.EventIdConflict.Reason.values()) {
            all.put(
                    "id-conflict-" + reason,
                    new AppendResult.EventIdConflict(P, new UUID(3, 4), reason));
        }
        all.put(
                "not-coordinator",
                new AppendResult.NotCoordinator(P, new NodeId("b"), 3, List.of(new NodeId("a"))));
        all.put("no-coordinator", new AppendResult.NotCoordinator(P, null, 3, List.of()));
        all.put("quorum-unavailable", new AppendResult.QuorumUnavailable(P, 2, 1));
        all.put("overloaded", new AppendResult.Overloaded(P, "pendingBytesMax", 9));
        all.put("storage-full", new AppendResult.StorageFull(P));
        all.put("too-large", new AppendResult.TooLarge(P, 10, 9));
        all.put("unknown-partition", new AppendResult.UnknownPartition(P));
        all.put("stopping", new AppendResult.Stopping(P));
        all.put("stopped", new AppendResult.Stopped(P, "disk"));
        all.put("discarded", new AppendResult.Discarded(P));
        for (AppendResult.Indeterminate.Cause cause : AppendResult.Indeterminate.Cause.values()) {
            all.put("indeterminate-" + cause, new AppendResult.Indeterminate(P, cause));
        }
        return all;
    }

    private static byte[] frame(Message... messages) {
        FrameWriter out = new FrameWriter(CLUSTER, 3, 1_700_000_000_001L, 16);
        for (Message message : messages) {
            out.add(message);
        }
        ByteBuffer bytes = out.finish();
        byte[] copy = new byte[bytes.remaining()];
        bytes.get(copy);
        return copy;
    }

    private static List<Message> read(byte[] frame) {
        FrameReader in = new FrameReader(ByteBuffer.wrap(frame));
        List<Message> all = new ArrayList<>();
        for (Message next = in.next(); next != null; next = in.next()) {
            all.add(next);
        }
        return all;
    }

    private static Map<String, String> golden(String file) throws IOException {
        Map<String, String> lines = new LinkedHashMap<>();
        try (InputStream in = CodecTest.class.getResourceAsStream("/" + file)) {
            if (in == null) {
                throw new IOException("no " + file);
            }
            for (String line :
                    new String(in.readAllBytes(), StandardCharsets.UTF_8).lines().toList()) {
                String[] parts = line.split(" ", 2);
                lines.put(parts[0], parts[1]);
            }
        }
        return lines;
    }

    @Test
    void theEncodingOfEveryMessageIsStable() throws IOException {
        Map<String, String> now = new LinkedHashMap<>();
        samples()
                .forEach(
                        (name, message) -> now.put(name, HexFormat.of().formatHex(frame(message))));

        assertThat(now).containsExactlyEntriesOf(golden("golden-messages.txt"));
    }

    @Test
    void messagesOfVersionTwoAreStillUnderstood() throws IOException {
        golden("golden-messages-v2.txt")
                .forEach((name, hex) ->
                        assertThat(frame(read(HexFormat.of().parseHex(hex)).getFirst()))
                                .isEqualTo(frame(Objects.requireNonNull(samples().get(name)))));
    }

    @Test
    void onlyTheMessagesForAReadIndexCountAsReads() {
        samples()
                .forEach((name, message) ->
                        assertThat(hasOnlyReads(message))
                                .as(name)
                                .isEqualTo(
                                        message instanceof RoundRequest
                                                || message instanceof RoundAnswer
                                                || message instanceof ReadIndexForward
                                                || message instanceof ReadIndexAnswer));
    }

    @Test
    void onlyAWatermarkMayTravelWithReads() {
        Message round =
                samples().values().stream()
                        .filter(RoundRequest.class::isInstance)
                        .findFirst()
                        .orElseThrow();
        samples()
                .forEach((name, message) ->
                        assertThat(hasOnlyReads(message, round))
                                .as(name)
                                .isEqualTo(
                                        hasOnlyReads(message)
                                                || message instanceof ConfirmTransaction));
    }

    private static boolean hasOnlyReads(Message... messages) {
        return new FrameReader(ByteBuffer.wrap(frame(messages))).hasOnlyReads();
    }

    @Test
    void everyMessageHasAnExample() {
        assertThat(samples().values().stream().<Class<?>>map(Message::getClass).toList())
                .containsAll(recordsOf(Message.class));
    }

    private static List<Class<?>> recordsOf(Class<?> type) {
        return type.isSealed()
                ? Stream.of(type.getPermittedSubclasses())
                        .flatMap(each -> recordsOf(each).stream())
                        .toList()
                : List.of(type);
    }

    @Test
    void everyMessageIsDecodedAsItWasEncoded() {
        samples()
                .forEach((name, message) -> {
                    byte[] first = frame(message);
                    List<Message> again = read(first);
                    assertThat(again).as(name).hasSize(1);
                    assertThat(again.getFirst()).as(name).hasSameClassAs(message);
                    assertThat(frame(again.getFirst())).as(name).isEqualTo(first);
                });
    }

    @Test
    void theFrameHeaderIdentifiesTheSender() {
        FrameReader in = new FrameReader(ByteBuffer.wrap(frame()));

        assertThat(in.header()).isEqualTo(new FrameHeader(0, CLUSTER, 3, 1_700_000_000_001L));
        assertThat(in.next()).isNull();
    }

    @Test
    void anotherMajorVersionIsRefused() {
        byte[] frame = frame();
        frame[0] = 2;

        assertThatThrownBy(() -> new FrameReader(ByteBuffer.wrap(frame)))
                .isInstanceOf(MalformedDataException.class)
                .hasMessageContaining("major version 2, known is 1");
    }

    @Test
    void fieldsOfALaterMinorVersionAreSkipped() {
        samples()
                .forEach((name, message) -> {
                    byte[] frame = frame(message);
                    int header = frame().length;
                    byte[] longer = Arrays.copyOf(frame, frame.length + 3);
                    ByteBuffer.wrap(longer).putInt(header + 1, longer.length - header - 5);
                    longer[1] = 9;
                    List<Message> again = read(longer);
                    assertThat(frame(again.getFirst())).as(name).isEqualTo(frame);
                });
    }

    @Test
    void aConditionOnSkipsFollowsTheFieldsThatOlderReleasesRead() {
        AppendCondition exact = new StreamCondition(S, new Expectation.ExactVersion(4));
        AppendCondition skips = new StreamCondition(S, new Expectation.SkippedAtMost(2));
        int body = frame().length + 5;
        for (long after : new long[] {0, Ordinals.TIME_MIN}) {
            byte[] without = frame(forward(List.of(exact), after));
            byte[] with = frame(forward(List.of(skips, exact), after));

            assertThat(Arrays.copyOfRange(with, body, with.length))
                    .startsWith(Arrays.copyOfRange(without, body, without.length));
            ExecuteForward decoded = (ExecuteForward) read(with).getFirst();
            assertThat(decoded.conditions()).containsExactly(exact, skips);
            assertThat(decoded.after()).isEqualTo(after);
        }
    }

    private static ExecuteForward forward(List<AppendCondition> conditions, long after) {
        return new ExecuteForward(
                6, P, 1, List.of(), 5_000, conditions, transaction(), 2, null, after);
    }

    @Test
    void messagesOfUnknownTypesAreSkipped() {
        byte[] frame = frame(new PollHandover(H), new RoundRequest(H, 1));
        frame[frame().length] = 63;

        assertThat(read(frame)).containsExactly(new RoundRequest(H, 1));
    }

    @Test
    void damagedFramesFailOnlyWithMalformedDataException() {
        Random random = new Random(5);
        byte[][] frames = samples().values().stream().map(CodecTest::frame).toArray(byte[][]::new);
        for (int i = 0; i < 20_000; i++) {
            byte[] damaged = frames[i % frames.length].clone();
            for (int flips = 1 + random.nextInt(3); flips > 0; flips--) {
                damaged[random.nextInt(damaged.length)] = (byte) random.nextInt();
            }
            byte[] cut = Arrays.copyOf(damaged, random.nextInt(damaged.length + 1));
            try {
                read(random.nextBoolean() ? damaged : cut);
            } catch (MalformedDataException e) {
                assertThat(e).hasMessageNotContaining("null");
            }
        }
    }

    @Test
    void aCountLargerThanTheFrameIsRefused() {
        ByteWriter out = new ByteWriter(64);
        out.u8(1);
        out.u8(0);
        out.uuid(CLUSTER);
        out.varint(0);
        out.u64(1);
        int length = out.position();
        out.u8(64);
        out.u32(0);
        int body = out.position();
        out.varint(1);
        out.u64(0);
        out.varint(0);
        out.varint(1);
        out.varint(1);
        out.u64(0);
        out.u8(1);
        out.varint(Integer.MAX_VALUE);
        out.u32At(length + 1, out.position() - body);
        ByteBuffer frame = out.finish();

        assertThatThrownBy(() -> new FrameReader(frame).next())
                .isInstanceOf(MalformedDataException.class)
                .hasMessageContaining("number 2147483647 where at most 0 fits");
    }
}
