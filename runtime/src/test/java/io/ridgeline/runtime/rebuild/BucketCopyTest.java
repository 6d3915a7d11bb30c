package io.ridgeline.runtime.rebuild;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.engine.context.WantedCopy;
import io.ridgeline.runtime.rebuild.CopyProtocol.Answer;
import io.ridgeline.runtime.rebuild.CopyProtocol.Data;
import io.ridgeline.runtime.rebuild.CopyProtocol.Refused;
import io.ridgeline.runtime.rebuild.CopyProtocol.Starting;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.storage.IncomingCopy;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntSupplier;
import java.util.function.IntUnaryOperator;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The choice of a source, the rounds and the pauses of a copy, in virtual time.
class BucketCopyTest {
    private static final NodeId A = new NodeId("a");
    private static final NodeId B = new NodeId("b");
    private static final long PART_NANOS = 10_000_000;
    private static final int PART_BYTES = 100_000;

    private final Map<NodeId, Supplier<@Nullable Answer>> nodes = new HashMap<>();
    private final List<String> steps = new ArrayList<>();
    private final List<Integer> askedPartitions = new ArrayList<>();
    private IntSupplier partitions = () -> 1;
    private long now;
    private boolean hasClients;
    private boolean isRateSet;
    private boolean hasOwnClients;
    private int unverifiedParts;
    private long verificationStepNanos;
    private long bytesPerSecondMax = Long.MAX_VALUE;

    /// The parts that each image lacks, by its number.
    private IntUnaryOperator missingParts = image -> image == 0 ? 100 : 0;

    /// The parts that the source cannot serve any more.
    private IntUnaryOperator outdatedParts = _ -> 0;

    private Answer data() {
        return new Data(ByteBuffer.allocate(PART_BYTES), hasClients);
    }

    private boolean run(@Nullable NodeId earlier) {
        return new BucketCopy(new Node(), 0, Optional.ofNullable(earlier), 0).run();
    }

    private boolean isBetween(int fromSeconds, int toSeconds) {
        return now >= fromSeconds * 1_000_000_000L && now < toSeconds * 1_000_000_000L;
    }

    @Test
    void nodesAreAwaitedUntilOneIsConnected() {
        nodes.put(B, () -> isBetween(0, 2) ? null : data());
        assertThat(run(null)).isTrue();
    }

    @Test
    void oneRefusalDoesNotEndTheWaitForAnotherNode() {
        nodes.put(A, () -> new Refused("a replica there is degraded"));
        nodes.put(B, () -> isBetween(0, 2) ? null : data());
        assertThat(run(null)).isTrue();
    }

    @Test
    void aSourceThatAlwaysFailsAtTheSamePartIsReplaced() {
        missingParts = _ -> 100;
        int[] answers = {0};
        // After the offer, each round gets an image and two parts.
        nodes.put(
                A,
                () ->
                        answers[0]++ % 4 == 0 && answers[0] > 1
                                ? new Refused("cannot read")
                                : data());
        nodes.put(B, this::data);
        hasClients = true;
        assertThat(run(null)).isTrue();
        assertThat(steps).endsWith("begin a", "begin b", "install");
    }

    @Test
    void aNodeThatStartsDoesNotHoldUpOneThatIsReady() {
        nodes.put(A, Starting::new);
        nodes.put(B, this::data);
        assertThat(run(null)).isTrue();
        assertThat(now).isEqualTo(100 * PART_NANOS);
    }

    @Test
    void aLongCopyOutlastsShortOutagesAndRefusals() {
        missingParts = image -> image < 4 ? 20_000 : 1;
        nodes.put(
                A,
                () -> {
                    if (isBetween(300, 340)) {
                        return new Refused("a replica there is degraded");
                    }
                    return isBetween(400, 440) ? null : data();
                });
        assertThat(run(null)).isTrue();
        assertThat(steps).containsOnly("begin a", "install");
    }

    @Test
    void anOutageDoesNotEndThePauses() {
        hasClients = true;
        missingParts = _ -> 100;
        nodes.put(A, () -> isBetween(1, 2) || isBetween(3, 4) || isBetween(5, 6) ? null : data());
        assertThat(run(null)).isTrue();
        assertThat(now).isGreaterThanOrEqualTo(6_000_000_000L + 4 * 100 * PART_NANOS);
    }

    @Test
    void eachRoundAsksForThePartitionsOfThePresentLayout() {
        partitions = () -> isBetween(0, 100) ? 1 : 3;
        missingParts = image -> image == 0 ? 20_000 : 1;
        nodes.put(A, this::data);
        assertThat(run(null)).isTrue();
        assertThat(askedPartitions).startsWith(1).endsWith(3);
    }

    @Test
    void aLayoutCancelsACopy() {
        partitions = () -> isBetween(0, 10) ? 1 : 0;
        missingParts = _ -> 20_000;
        nodes.put(A, this::data);
        assertThat(run(null)).isFalse();
        assertThat(steps).containsExactly("begin a", "discard");
        assertThat(isBetween(10, 13)).isTrue();
    }

    @Test
    void withoutASourceTheBucketIsLeftAloneAtOnce() {
        nodes.put(B, () -> new Refused(CopyServer.NO_DATA));
        assertThat(run(null)).isFalse();
        assertThat(steps).isEmpty();
        assertThat(now).isZero();
    }

    @Test
    void aNodeThatStartsIsAwaited() {
        nodes.put(A, () -> now < Duration.ofSeconds(20).toNanos() ? new Starting() : data());
        assertThat(run(null)).isTrue();
        assertThat(steps).containsExactly("begin a", "install");
    }

    @Test
    void theSourceOfAnUnfinishedCopyGoesFirstAndIsAwaited() {
        nodes.put(A, this::data);
        nodes.put(B, () -> now < Duration.ofSeconds(50).toNanos() ? null : data());
        assertThat(run(B)).isTrue();
        assertThat(steps).containsExactly("begin b", "install");
    }

    @Test
    void aSourceThatFallsSilentIsReplaced() {
        missingParts = _ -> 100;
        nodes.put(A, () -> now < 50 * PART_NANOS ? data() : null);
        nodes.put(B, this::data);
        assertThat(run(null)).isTrue();
        assertThat(steps).containsExactly("begin a", "begin b", "install");
        assertThat(now).isGreaterThan(BucketCopy.PATIENCE.toNanos());
    }

    @Test
    void anUnfinishedCopyWithoutASourceIsDiscarded() {
        assertThat(run(A)).isFalse();
        assertThat(steps).containsExactly("discard");
    }

    @Test
    void aSourceThatAlwaysChangesIsGivenUp() {
        nodes.put(A, this::data);
        missingParts = _ -> 100;
        outdatedParts = _ -> 1;
        assertThat(run(null)).isFalse();
        assertThat(steps).endsWith("begin a", "discard");
    }

    @Test
    void aLongRoundIsFollowedByOneForTheChangesMeanwhile() {
        nodes.put(A, this::data);
        missingParts = image -> image == 0 ? 20_000 : 10;
        assertThat(run(null)).isTrue();
        assertThat(steps).containsExactly("begin a", "begin a", "install");
    }

    @Test
    void theDefaultRateAndThePausesApplyOnlyWithClients() {
        nodes.put(A, this::data);
        bytesPerSecondMax = 10 * PART_BYTES;
        assertThat(run(null)).isTrue();
        assertThat(now).isEqualTo(100 * PART_NANOS);
    }

    @Test
    void aRateThatIsSetAlwaysApplies() {
        nodes.put(A, this::data);
        bytesPerSecondMax = 10 * PART_BYTES;
        isRateSet = true;
        assertThat(run(null)).isTrue();
        assertThat(now).isEqualTo(Duration.ofSeconds(10).toNanos());
    }

    @Test
    void withClientsACopyTakesAQuarterOfTheTimeUnlessItMakesNoHeadway() {
        nodes.put(A, this::data);
        hasClients = true;
        missingParts = _ -> 100;
        outdatedParts = image -> image < 2 ? 1 : 0;
        assertThat(run(null)).isTrue();
        assertThat(now).isEqualTo(2 * 4 * 99 * PART_NANOS + 100 * PART_NANOS);
    }

    @ParameterizedTest
    @CsvSource({"false, 1000, 1000", "true, 10, 40", "true, 1000, 4000", "true, 10000, 16000"})
    void theVerificationPausesOnlyForTheClientsOfThisNode(
            boolean ownClients, long stepMillis, long millisWithPause) {
        nodes.put(A, this::data);
        hasClients = true;
        hasOwnClients = ownClients;
        missingParts = _ -> 0;
        unverifiedParts = 50;
        verificationStepNanos = stepMillis * 1_000_000;

        assertThat(run(null)).isTrue();

        assertThat(now).isEqualTo(50 * millisWithPause * 1_000_000);
    }

    @Test
    void theTimeLeftIncludesTheBucketsThatWait() {
        CopyProgress progress = new CopyProgress(0, A, 1_000_000_000, 3_000_000_000L, 20e6);
        assertThat(progress.describe(0))
                .isEqualTo("copying bucket 0 from node a: 1,000 of 3,000 MB; about 100 s left");
        assertThat(progress.describe(2)).endsWith("MB, and then 2 more; about 6 min left");
    }

    private final class Node implements BucketCopy.Host, IncomingCopy {
        private int images;
        private int unrequested;
        private int missing;

        @Override
        public WantedCopy wanted() {
            NavigableSet<PartitionId> placed = new TreeSet<>();
            IntStream.range(0, partitions.getAsInt())
                    .mapToObj(PartitionId::new)
                    .forEach(placed::add);
            return new WantedCopy(
                    placed, new TreeSet<>(placed.isEmpty() ? List.of() : List.of(A, B)));
        }

        @Override
        public CompletableFuture<Optional<Answer>> askForImage(NodeId node, WantedCopy wanted) {
            askedPartitions.add(wanted.partitions().size());
            return askForPart(node, ByteBuffer.allocate(0));
        }

        @Override
        public CompletableFuture<Optional<Answer>> askForPart(NodeId node, ByteBuffer request) {
            return CompletableFuture.completedFuture(
                    Optional.ofNullable(nodes.getOrDefault(node, () -> null).get()));
        }

        @Override
        public Optional<Answer> await(
                CompletableFuture<Optional<Answer>> answer, long deadlineNanos) {
            return answer.join();
        }

        @Override
        public long nanoTime() {
            return now;
        }

        @Override
        public void sleepUntil(long nanos) {
            now = Math.max(now, nanos);
        }

        @Override
        public IncomingCopy receive() {
            return this;
        }

        @Override
        public boolean isInUse() {
            return hasOwnClients;
        }

        @Override
        public CopyPace newPace() {
            return new CopyPace(bytesPerSecondMax, isRateSet, now);
        }

        @Override
        public void onProgress(CopyProgress progress, long receivedBytes) {}

        @Override
        public void begin(NodeId source, ByteBuffer image) {
            steps.add("begin " + source);
            missing = missingParts.applyAsInt(images);
            unrequested = missing - outdatedParts.applyAsInt(images++);
        }

        @Override
        public long totalBytes() {
            return 20_000L * PART_BYTES;
        }

        @Override
        public long missingBytes() {
            return (long) missing * PART_BYTES;
        }

        @Override
        public Optional<ByteBuffer> nextRequest() {
            return unrequested-- > 0 ? Optional.of(ByteBuffer.allocate(1)) : Optional.empty();
        }

        @Override
        public void accept(ByteBuffer response) {
            now += PART_NANOS;
            missing--;
        }

        @Override
        public boolean isComplete() {
            return missing == 0;
        }

        @Override
        public boolean verifyNext() {
            if (unverifiedParts == 0) {
                return false;
            }
            unverifiedParts--;
            now += verificationStepNanos;
            return true;
        }

        @Override
        public void install() {
            steps.add("install");
        }

        @Override
        public void discard() {
            steps.add("discard");
        }
    }
}
