package io.ridgeline.server;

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
import io.ridgeline.runtime.memory.MemoryShare;
import io.ridgeline.runtime.memory.MemoryUse;
import io.ridgeline.runtime.node.Node;
import jakarta.inject.Inject;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Runs on the node of the schema tests, since the tests of the default node expect no gaps.
@QuarkusTest
@TestProfile(SchemaApiTest.Enforcing.class)
class MemberMemoryTest {
    private final ManagedChannel channel = TestNode.channel();

    @Inject Node node;

    @AfterEach
    void close() {
        channel.shutdownNow();
    }

    @Test
    void aMemberIsRefusedWithoutMemory() throws Exception {
        MemoryShare memory = node.features().memory().share(MemoryUse.SUBSCRIPTIONS);
        await().ignoreExceptions()
                .until(() ->
                        ConsumerGroupsGrpc.newBlockingStub(channel)
                                        .createGroup(
                                                CreateGroupRequest.newBuilder()
                                                        .setGroup("late")
                                                        .build())
                                != null);
        BlockingClientCall<ConsumeRequest, ConsumeResponse> member =
                ConsumerGroupsGrpc.newBlockingV2Stub(channel).consume();
        long ofSubscribers = memory.limitBytes() / 8 * 7;
        memory.take(ofSubscribers);
        try {
            member.write(
                    ConsumeRequest.newBuilder()
                            .setJoin(ConsumeRequest.Join.newBuilder().setGroup("late"))
                            .build());

            assertThatThrownBy(member::read)
                    .hasMessageContainingAll(
                            "RESOURCE_EXHAUSTED", "no memory for another subscription or member");
        } finally {
            memory.release(ofSubscribers);
        }
    }
}
