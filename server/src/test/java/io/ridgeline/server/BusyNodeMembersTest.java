package io.ridgeline.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.ManagedChannel;
import io.grpc.stub.BlockingClientCall;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import io.ridgeline.api.v1.ConsumeRequest;
import io.ridgeline.api.v1.ConsumeResponse;
import io.ridgeline.api.v1.ConsumerGroupsGrpc;
import io.ridgeline.api.v1.CreateGroupRequest;
import io.ridgeline.api.v1.EventStoreGrpc;
import io.ridgeline.api.v1.RecordedEvent;
import io.ridgeline.runtime.memory.MemoryShare;
import io.ridgeline.runtime.memory.MemoryUse;
import io.ridgeline.runtime.node.Node;
import io.ridgeline.runtime.read.ReadService;
import jakarta.inject.Inject;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Runs on the node of the schema tests, since the tests of the default node expect no gaps.
@QuarkusTest
@TestProfile(SchemaApiTest.Enforcing.class)
class BusyNodeMembersTest {
    private final ManagedChannel channel = TestNode.channel();

    @Inject Node node;

    @AfterEach
    void close() {
        channel.shutdownNow();
    }

    @Test
    void aMemberIsRefusedWithoutMemory() throws Exception {
        MemoryShare memory = node.features().memory().share(MemoryUse.SUBSCRIPTIONS);
        create("late");
        long ofSubscribers = memory.limitBytes() / 8 * 7;
        memory.take(ofSubscribers);
        try {
            BlockingClientCall<ConsumeRequest, ConsumeResponse> member = join("late");

            assertThatThrownBy(member::read)
                    .hasMessageContainingAll(
                            "RESOURCE_EXHAUSTED", "no memory for another subscription or member");
        } finally {
            memory.release(ofSubscribers);
        }
    }

    /// Members that waited behind each other's reads lost their leases, and their successors read
    /// the same events again. An assignment takes the same exchange with the leader as a lease.
    @Test
    void aMemberHearsFromTheLeaderWhileAllThreadsForReadsAreBusy() throws Exception {
        create("waiting");
        EventStoreGrpc.newBlockingStub(channel).append(Requests.append("waiting-1"));
        ReadService reads = node.features().reads();
        CompletableFuture<Boolean> longReads = new CompletableFuture<>();
        for (int i = 0; i < reads.settings().threads(); i++) {
            reads.executor().execute(longReads::join);
        }
        BlockingClientCall<ConsumeRequest, ConsumeResponse> member = join("waiting");
        try {
            assertThat(next(member).hasJoined()).isTrue();
            assertThat(next(member).getAssigned().getShare()).isEqualTo(1);
        } finally {
            longReads.complete(true);
        }

        assertThat(next(member).getBatch().getEventsList())
                .extracting(RecordedEvent::getStream)
                .containsExactly("waiting-1");
    }

    private void create(String group) {
        CreateGroupRequest.Builder request = CreateGroupRequest.newBuilder().setGroup(group);
        request.getDefinitionBuilder().getFilterBuilder().addStreamPrefixes(group + "-");
        await().ignoreExceptions()
                .until(() ->
                        ConsumerGroupsGrpc.newBlockingStub(channel).createGroup(request.build())
                                != null);
    }

    private BlockingClientCall<ConsumeRequest, ConsumeResponse> join(String group)
            throws Exception {
        BlockingClientCall<ConsumeRequest, ConsumeResponse> member =
                ConsumerGroupsGrpc.newBlockingV2Stub(channel)
                        .withDeadlineAfter(1, TimeUnit.MINUTES)
                        .consume();
        member.write(
                ConsumeRequest.newBuilder()
                        .setJoin(ConsumeRequest.Join.newBuilder().setGroup(group))
                        .build());
        return member;
    }

    /// Sends heartbeats until the next response.
    private static ConsumeResponse next(BlockingClientCall<ConsumeRequest, ConsumeResponse> member)
            throws Exception {
        while (true) {
            try {
                return member.read(1, TimeUnit.SECONDS);
            } catch (TimeoutException _) {
                member.write(ConsumeRequest.getDefaultInstance());
            }
        }
    }
}
