package io.ridgeline.runtime.repair;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.api.v1.VerifyCursor;
import io.ridgeline.api.v1.VerifyReplicaResponse;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.NewEvent;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.LogBucket;
import io.ridgeline.spi.storage.LogPosition;
import io.ridgeline.spi.storage.LogReader;
import io.ridgeline.spi.storage.PartitionLog;
import io.ridgeline.storage.file.FileStorage;
import io.ridgeline.storage.file.StorageOptions;
import io.ridgeline.storage.file.disk.SimulatedDisk;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LogCheckTest {
    private static final PartitionId P = new PartitionId(3);
    private static final VerifyCursor START = VerifyCursor.getDefaultInstance();

    private final SimulatedDisk disk = new SimulatedDisk(new SplittableRandom(1));
    private final LogBucket bucket =
            FileStorage.open(
                            disk,
                            new StorageOptions(64 << 10, 1 << 20, 10, 1_000),
                            new NodeId("a"),
                            UUID::randomUUID)
                    .bucket(0);
    private final PartitionLog log = bucket.open(P);
    private final LogReader reader = log.reader();

    private static Entry entry(long index, long epoch, long sequence) {
        ByteBuffer empty = ByteBuffer.allocate(0);
        Transaction transaction =
                Transaction.of(
                        "s",
                        List.of(
                                new NewEvent(
                                        new UUID(1, index),
                                        "s",
                                        "t",
                                        "",
                                        0,
                                        0,
                                        List.of(),
                                        empty,
                                        empty)));
        transaction.assign(sequence, new long[] {sequence});
        return Entry.of(P, new LogPosition(index, epoch), transaction);
    }

    @BeforeEach
    void fill() {
        for (int index = 1; index <= 5; index++) {
            log.append(entry(index, 2, index - 1));
        }
        bucket.sync();
        log.confirm(log.state().last());
    }

    /// {@return the reader with a wrong answer to one query}
    private LogReader answering(String query, Object answer) {
        return (LogReader)
                Proxy.newProxyInstance(
                        LogReader.class.getClassLoader(),
                        new Class<?>[] {LogReader.class},
                        (_, method, arguments) ->
                                method.getName().equals(query)
                                        ? answer
                                        : method.invoke(reader, arguments));
    }

    private List<String> problems(String query, Object answer) {
        return check(answering(query, answer), START, 1).getProblemsList();
    }

    @Test
    void theDigestsOfPartsAddUpAndDependOnTheEntries() {
        VerifyReplicaResponse first = check(reader, START, 1);
        VerifyReplicaResponse rest = check(reader, first.getCursor(), 5);
        assertThat(rest.getProblemsList()).isEmpty();
        assertThat(check(reader, START, 5).getDigest())
                .isEqualTo(first.getDigest() + rest.getDigest());
        assertThat(check(answering("storedEntries", List.of(entry(1, 3, 0))), START, 1).getDigest())
                .isNotEqualTo(first.getDigest());
    }

    @Test
    void damageBehindTheCacheIsFoundAndCanBeRepaired() {
        Entry lost = entry(3, 2, 2);
        String path =
                disk.paths().stream()
                        .filter(each -> each.contains("segment-"))
                        .findFirst()
                        .orElseThrow();
        String bytes = StandardCharsets.ISO_8859_1.decode(lost.encoded()).toString();
        disk.flip(
                path,
                new String(disk.bytes(path), StandardCharsets.ISO_8859_1).indexOf(bytes) + 40L,
                1);
        assertThat(reader.entries(1, 5, 1 << 20)).hasSize(5);

        VerifyReplicaResponse found = check(reader, START, 5);
        assertThat(found.getDamagedIndexesList()).containsExactly(3L);
        assertThat(found.getProblemsList()).isEmpty();
        assertThat(log.repair(lost)).isTrue();
        bucket.sync();
        assertThat(check(reader, START, 5).getDamagedIndexesList()).isEmpty();
    }

    @Test
    void aBrokenChainIsFoundAcrossParts() {
        VerifyCursor after = check(reader, START, 1).getCursor();
        assertThat(
                        check(answering("storedEntries", List.of(entry(3, 1, 2))), after, 3)
                                .getProblemsList())
                .containsExactly(
                        "entry 3 follows entry 1",
                        "entry 3 has epoch 1 after epoch 2",
                        "entry 3 begins at sequence 2 instead of 1");
    }

    @Test
    void anEntryMustBeInEachIndex() {
        assertThat(problems("transactions", List.of()))
                .containsExactly("entry 1 is missing from the index of sequences");
        assertThat(problems("stream", List.of(entry(2, 2, 1))))
                .containsExactly("entry 1 is missing from the index of streams");
        assertThat(problems("event", Optional.empty()))
                .containsExactly("entry 1 is missing from the index of event ids");
    }

    @Test
    void theWatermarkMustAgreeWithTheEntries() {
        assertThat(LogCheck.watermark(reader, LogPosition.NONE, -1)).isEmpty();
        assertThat(LogCheck.watermark(reader, new LogPosition(4, 2), 3)).isEmpty();
        assertThat(LogCheck.watermark(reader, new LogPosition(4, 2), 4))
                .containsExactly(
                        "the watermark is at sequence 4, but the confirmed events end at 3");
        for (LogPosition wrong : List.of(new LogPosition(4, 1), new LogPosition(6, 2))) {
            assertThat(LogCheck.watermark(reader, wrong, 3))
                    .containsExactly("the watermark " + wrong + " is not in the log");
        }
    }

    private static VerifyReplicaResponse check(LogReader from, VerifyCursor after, long lastIndex) {
        return LogCheck.entries(from, after, lastIndex, false);
    }
}
