package io.ridgeline.runtime.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.api.v1.FinishUpgradeRequest;
import io.ridgeline.api.v1.SkipEventRequest;
import io.ridgeline.api.v1.TransferPartitionRequest;
import io.ridgeline.engine.Protocol;
import io.ridgeline.engine.command.AdminCommand;
import io.ridgeline.engine.command.CommandResult;
import io.ridgeline.engine.state.PartitionView;
import io.ridgeline.engine.state.QuorumInUse;
import io.ridgeline.engine.state.Role;
import io.ridgeline.engine.state.SkippedEvents;
import io.ridgeline.runtime.access.CallAccess;
import io.ridgeline.runtime.context.NodeContext;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.repair.RepairCalls;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.runtime.shard.PartitionTable;
import io.ridgeline.runtime.shard.QuietLoop;
import io.ridgeline.runtime.shard.ShardLoop;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.ProtocolVersions;
import io.ridgeline.spi.storage.LogPosition;
import java.time.Duration;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// The commands of node `a`, which holds partition 7 together with `b`. Partition 8 is on `b` only.
class OperatorCommandsTest {
    private static final PartitionId HERE = new PartitionId(7);
    private static final PartitionId ELSEWHERE = new PartitionId(8);
    private static final NodeId A = new NodeId("a");
    private static final NodeId B = new NodeId("b");

    private final ShardLoop loop = QuietLoop.of(new TreeMap<>());
    private final Partition partition = QuietLoop.localPartition(HERE, loop, List.of(A, B));
    private final PartitionTable partitions =
            new PartitionTable(
                    QuietLoop.CLUSTER,
                    List.of(partition, loop.add(ELSEWHERE, List.of(B))),
                    _ -> HERE);
    private final Map<NodeId, ProtocolVersions> versions = new HashMap<>();
    private final NodeContext context = QuietLoop.context(partitions);
    private final OperatorCommands commands = commands(Duration.ofSeconds(10));
    private final RepairCalls repairs =
            new RepairCalls(new ShardCommands(context, Duration.ofSeconds(10)));

    private OperatorCommands commands(Duration timeout) {
        return new OperatorCommands(
                context,
                new ShardCommands(context, timeout),
                node -> Optional.ofNullable(versions.get(node)));
    }

    private static Refusal refusalOf(ThrowingCallable call) {
        return catchThrowableOfType(RefusedException.class, call).refusal();
    }

    private static Refusal failureOf(CompletableFuture<?> outcome) {
        Throwable cause = catchThrowableOfType(CompletionException.class, outcome::join).getCause();
        return ((RefusedException) Objects.requireNonNull(cause)).refusal();
    }

    private static ErrorCode codeOf(CompletableFuture<?> outcome) {
        return failureOf(outcome).code();
    }

    private static TransferPartitionRequest.Builder transfer(PartitionId partition, NodeId target) {
        return TransferPartitionRequest.newBuilder()
                .setPartition(partition.value())
                .setNode(target.name());
    }

    private static FinishUpgradeRequest finish(PartitionId partition) {
        return FinishUpgradeRequest.newBuilder().setPartition(partition.value()).build();
    }

    private static SkipEventRequest skip(int history, long sequence) {
        return SkipEventRequest.newBuilder()
                .setPartition(HERE.value())
                .setHistory(history)
                .setSequence(sequence)
                .build();
    }

    @Test
    void onlyReplicasCanCoordinateAPartition() {
        Refusal refusal =
                refusalOf(() -> commands.transfer(transfer(HERE, new NodeId("c")).build()));
        assertThat(refusal.code()).isEqualTo(ErrorCode.INVALID_REQUEST);
        assertThat(refusal.message()).contains("\"c\"", "a, b");
    }

    @Test
    void aForcedTransferIsSentToItsTarget() {
        Refusal refusal =
                refusalOf(() -> commands.transfer(transfer(HERE, B).setForce(true).build()));
        assertThat(refusal.code()).isEqualTo(ErrorCode.NOT_COORDINATOR);
        assertThat(refusal.message()).contains("b at b.example.org:8080");
        assertThat(refusal.metadata())
                .containsEntry("coordinator", "b")
                .containsEntry("coordinator_address", "b.example.org:8080");
    }

    @Test
    void aNodeWithoutAReplicaNamesThoseThatHaveOne() {
        assertThat(refusalOf(() -> commands.finishUpgrade(finish(ELSEWHERE))))
                .returns(ErrorCode.NOT_REPLICA, Refusal::code)
                .extracting(Refusal::metadata)
                .hasFieldOrPropertyWithValue("replica_addresses", "b.example.org:8080");
        assertThat(refusalOf(() -> commands.finishUpgrade(finish(new PartitionId(9)))).code())
                .isEqualTo(ErrorCode.NOT_FOUND);
    }

    @Test
    void theReasonForSkippingAnEventHasALimit() {
        SkipEventRequest request = skip(0, 0).toBuilder().setReason("ä".repeat(501)).build();
        Refusal refusal = failureOf(repairs.skip(request, CallAccess.UNLIMITED));
        assertThat(refusal.code()).isEqualTo(ErrorCode.TOO_LARGE);
        assertThat(refusal.metadata()).containsEntry("max", "500");
    }

    @Test
    void theCoordinatorChecksThePositionOfASkippedEvent() throws InterruptedException {
        QuietLoop.publish(
                partition,
                new PartitionView(
                        A,
                        1,
                        2,
                        LogPosition.NONE,
                        41,
                        Role.COORDINATING,
                        true,
                        SkippedEvents.NONE,
                        List.of(),
                        QuorumInUse.UNKNOWN,
                        null,
                        null,
                        Protocol.VERSIONS.max()));
        loop.start();
        assertThat(codeOf(repairs.skip(skip(1, 41), CallAccess.UNLIMITED)))
                .isEqualTo(ErrorCode.HISTORY_MISMATCH);
        assertThat(codeOf(repairs.skip(skip(2, 42), CallAccess.UNLIMITED)))
                .isEqualTo(ErrorCode.NOT_FOUND);
        assertThat(codeOf(repairs.skip(skip(2, -1), CallAccess.UNLIMITED)))
                .isEqualTo(ErrorCode.NOT_FOUND);
        // The shard has no replica, and refuses what it gets.
        assertThat(codeOf(repairs.skip(skip(2, 41), CallAccess.UNLIMITED)))
                .isEqualTo(ErrorCode.NOT_COORDINATOR);
        QuietLoop.stop(loop);
    }

    @Test
    void anOutdatedNodeSaysThatItMustBeUpgraded() {
        int newer = Protocol.VERSIONS.max() + 1;
        versions.put(B, new ProtocolVersions(1, newer));
        Refusal refusal = refusalOf(() -> commands.finishUpgrade(finish(HERE)));
        assertThat(refusal.code()).isEqualTo(ErrorCode.COMMAND_REFUSED);
        assertThat(refusal.message()).contains("node b supports version " + newer, "upgrade a");
    }

    /// The loop is not started, as if its disk were stalled.
    @Test
    void aCommandHasATimeout() {
        assertThat(codeOf(commands(Duration.ofMillis(20)).finishUpgrade(finish(HERE))))
                .isEqualTo(ErrorCode.TIMEOUT);
    }

    @ParameterizedTest
    @EnumSource
    void onlyATransientRefusalIsRepeated(CommandResult.Refused.Kind kind)
            throws InterruptedException {
        CommandResult.Refused refused = new CommandResult.Refused(kind, "because");
        Iterator<CommandResult> results =
                List.<CommandResult>of(refused, new CommandResult.Done()).iterator();
        loop.start();
        loop.awaitStart();

        CompletableFuture<String> outcome =
                new ShardCommands(context, Duration.ofSeconds(10))
                        .execute(
                                partition,
                                reply ->
                                        new AdminCommand.SyncReplica(
                                                HERE, _ -> reply.accept(results.next())),
                                "done");

        if (refused.isTransient()) {
            assertThat(outcome.join()).isEqualTo("done");
        } else {
            assertThat(failureOf(outcome).message()).isEqualTo("nothing was changed: because");
        }
        QuietLoop.stop(loop);
    }
}
