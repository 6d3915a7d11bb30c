package io.ridgeline.client.fake;

import com.google.protobuf.Message;
import io.grpc.stub.StreamObserver;
import io.ridgeline.api.v1.AdminGrpc;
import io.ridgeline.api.v1.ChangeLayoutRequest;
import io.ridgeline.api.v1.ChangeLayoutResponse;
import io.ridgeline.api.v1.Error;
import io.ridgeline.api.v1.FinishUpgradeRequest;
import io.ridgeline.api.v1.FinishUpgradeResponse;
import io.ridgeline.api.v1.GetNodeDetailsRequest;
import io.ridgeline.api.v1.GetStatusRequest;
import io.ridgeline.api.v1.GetStatusResponse;
import io.ridgeline.api.v1.MemberStatus;
import io.ridgeline.api.v1.NodeDetails;
import io.ridgeline.api.v1.PartitionStatus;
import io.ridgeline.api.v1.SkipEventRequest;
import io.ridgeline.api.v1.SkipEventResponse;
import io.ridgeline.api.v1.TransferPartitionRequest;
import io.ridgeline.api.v1.TransferPartitionResponse;
import java.util.Optional;

final class FakeAdmin extends AdminGrpc.AdminImplBase {
    private final FakeServer server;

    FakeAdmin(FakeServer server) {
        this.server = server;
    }

    @Override
    public void getStatus(GetStatusRequest request, StreamObserver<GetStatusResponse> answers) {
        GetStatusResponse.Builder status =
                GetStatusResponse.newBuilder()
                        .setNode(server.name)
                        .setCluster("test")
                        .setVersion("1.2.3")
                        .setCommit("1a2b3c4d5e6f")
                        .setReady(true);
        for (int i = 0; i < InMemoryEventStore.PARTITIONS; i++) {
            if (!server.holds(i)) {
                continue;
            }
            status.addPartitions(
                    PartitionStatus.newBuilder()
                            .setPartition(i)
                            .setCoordinator(server.name)
                            .setEpoch(1)
                            .setWatermark(server.store.partition(i).size() - 1L)
                            .addReplicas(server.name)
                            .setRole("COORDINATING")
                            .setLogVersion(server.upgraded.contains(i) ? 2 : 1));
        }
        status.addMembers(
                MemberStatus.newBuilder()
                        .setNode(server.name)
                        .setState("alive")
                        .setStartedAtMillis(1_793_491_200_000L)
                        .setProtocolMin(1)
                        .setProtocolMax(2)
                        .setProtocol(2)
                        .setClientAddress(server.address()));
        for (String member : server.members().split(",", -1)) {
            if (!member.isEmpty()) {
                String[] parts = member.split("=", -1);
                status.addMembers(
                        MemberStatus.newBuilder()
                                .setNode(parts[0])
                                .setState("alive")
                                .setClientAddress(parts[1]));
            }
        }
        answers.onNext(status.build());
        answers.onCompleted();
    }

    @Override
    public void getNodeDetails(GetNodeDetailsRequest request, StreamObserver<NodeDetails> answers) {
        answers.onNext(NodeDetails.newBuilder().setNode(server.name).build());
        answers.onCompleted();
    }

    @Override
    public void transferPartition(
            TransferPartitionRequest request, StreamObserver<TransferPartitionResponse> answers) {
        execute(
                request,
                request.getPartition(),
                TransferPartitionResponse.getDefaultInstance(),
                answers);
    }

    @Override
    public void skipEvent(SkipEventRequest request, StreamObserver<SkipEventResponse> answers) {
        execute(request, request.getPartition(), SkipEventResponse.getDefaultInstance(), answers);
    }

    @Override
    public void changeLayout(
            ChangeLayoutRequest request, StreamObserver<ChangeLayoutResponse> answers) {
        execute(request, 0, ChangeLayoutResponse.getDefaultInstance(), answers);
    }

    @Override
    public void finishUpgrade(
            FinishUpgradeRequest request, StreamObserver<FinishUpgradeResponse> answers) {
        if (execute(
                request,
                request.getPartition(),
                FinishUpgradeResponse.getDefaultInstance(),
                answers)) {
            server.upgraded.add(request.getPartition());
        }
    }

    private <R> boolean execute(
            Message request, int partition, R response, StreamObserver<R> answers) {
        server.commands.add(request);
        Optional<Error> refusal = server.commandRefusal.apply(partition);
        if (refusal.isPresent()) {
            answers.onError(FakeEventStore.exception(refusal.get()));
            return false;
        }
        answers.onNext(response);
        answers.onCompleted();
        return true;
    }
}
