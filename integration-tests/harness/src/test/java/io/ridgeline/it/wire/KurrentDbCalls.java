package io.ridgeline.it.wire;

import com.google.protobuf.ByteString;
import com.google.protobuf.Empty;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.kurrent.dbclient.proto.gossip.GossipGrpc;
import io.kurrent.dbclient.proto.persistentsubscriptions.Persistent;
import io.kurrent.dbclient.proto.persistentsubscriptions.PersistentSubscriptionsGrpc;
import io.kurrent.dbclient.proto.serverfeatures.ServerFeaturesGrpc;
import io.kurrent.dbclient.proto.shared.Shared;
import io.kurrent.dbclient.proto.streams.StreamsGrpc;
import io.kurrent.dbclient.proto.streams.StreamsOuterClass.AppendReq;
import io.kurrent.dbclient.proto.streams.StreamsOuterClass.BatchAppendReq;
import io.kurrent.dbclient.proto.streams.StreamsOuterClass.BatchAppendResp;
import io.kurrent.dbclient.proto.streams.StreamsOuterClass.DeleteReq;
import io.kurrent.dbclient.proto.streams.StreamsOuterClass.ReadReq;
import io.kurrent.dbclient.proto.streams.StreamsOuterClass.TombstoneReq;
import io.kurrentdb.protocol.v2.streams.AppendRecord;
import io.kurrentdb.protocol.v2.streams.AppendRequest;
import io.kurrentdb.protocol.v2.streams.SchemaFormat;
import io.kurrentdb.protocol.v2.streams.SchemaInfo;
import io.kurrentdb.protocol.v2.streams.StreamsServiceGrpc;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Calls of the protocol of KurrentDB without its client, which would not send them all.
public final class KurrentDbCalls {
    private static final Shared.Empty EMPTY = Shared.Empty.getDefaultInstance();

    private static final String GROUP = "mail";

    private KurrentDbCalls() {}

    /// {@return the methods that a node lists, like `streams/read`}
    public static List<String> methods(Channel channel) {
        return ServerFeaturesGrpc.newBlockingStub(channel)
                .getSupportedMethods(EMPTY)
                .getMethodsList()
                .stream()
                .map(each ->
                        each.getServiceName().replaceFirst(".*\\.", "")
                                + "/"
                                + each.getMethodName())
                .toList();
    }

    /// {@return the status of a valid call of one of the [#methods] about a stream}
    public static Status.Code call(Channel channel, String method, String stream) {
        Shared.StreamIdentifier name = identifier(stream);
        return switch (method) {
            case "serverfeatures/getsupportedmethods" ->
                    call(
                            channel,
                            ServerFeaturesGrpc.getGetSupportedMethodsMethod(),
                            List.of(EMPTY));
            case "gossip/read" -> call(channel, GossipGrpc.getReadMethod(), List.of(EMPTY));
            case "streams/read" ->
                    call(
                            channel,
                            StreamsGrpc.getReadMethod(),
                            List.of(
                                    ReadReq.newBuilder()
                                            .setOptions(
                                                    ReadReq.Options.newBuilder()
                                                            .setCount(1)
                                                            .setStream(
                                                                    ReadReq.Options.StreamOptions
                                                                            .newBuilder()
                                                                            .setStreamIdentifier(
                                                                                    name)))
                                            .build()));
            case "streams/append" -> append(channel, stream, "Happened", "{}");
            case "streams/batchappend" ->
                    call(
                            channel,
                            StreamsGrpc.getBatchAppendMethod(),
                            List.of(
                                    BatchAppendReq.newBuilder()
                                            .setCorrelationId(newId())
                                            .setIsFinal(true)
                                            .setOptions(
                                                    BatchAppendReq.Options.newBuilder()
                                                            .setStreamIdentifier(name)
                                                            .setAny(Empty.getDefaultInstance()))
                                            .addProposedMessages(
                                                    BatchAppendReq.ProposedMessage.newBuilder()
                                                            .setId(newId())
                                                            .putAllMetadata(
                                                                    systemMetadata("Happened")))
                                            .build()));
            case "streams/delete" ->
                    call(
                            channel,
                            StreamsGrpc.getDeleteMethod(),
                            List.of(
                                    DeleteReq.newBuilder()
                                            .setOptions(
                                                    DeleteReq.Options.newBuilder()
                                                            .setStreamIdentifier(name)
                                                            .setAny(EMPTY))
                                            .build()));
            case "streams/tombstone" ->
                    call(
                            channel,
                            StreamsGrpc.getTombstoneMethod(),
                            List.of(
                                    TombstoneReq.newBuilder()
                                            .setOptions(
                                                    TombstoneReq.Options.newBuilder()
                                                            .setStreamIdentifier(name)
                                                            .setAny(EMPTY))
                                            .build()));
            case "streamsservice/appendsession" ->
                    call(
                            channel,
                            StreamsServiceGrpc.getAppendSessionMethod(),
                            List.of(records(stream), records(stream + "-too")));
            default -> callOnSubscription(channel, method, stream);
        };
    }

    /// Calls a method about the subscription of a stream, which `create` names, too.
    private static Status.Code callOnSubscription(Channel channel, String method, String stream) {
        Shared.StreamIdentifier name = identifier(stream);
        return switch (method.replace("persistentsubscriptions/", "")) {
            case "create" ->
                    call(
                            channel,
                            PersistentSubscriptionsGrpc.getCreateMethod(),
                            List.of(
                                    Persistent.CreateReq.newBuilder()
                                            .setOptions(
                                                    Persistent.CreateReq.Options.newBuilder()
                                                            .setGroupName(GROUP)
                                                            .setStream(
                                                                    Persistent.CreateReq
                                                                            .StreamOptions
                                                                            .newBuilder()
                                                                            .setStreamIdentifier(
                                                                                    name)))
                                            .build()));
            case "update" ->
                    call(
                            channel,
                            PersistentSubscriptionsGrpc.getUpdateMethod(),
                            List.of(
                                    Persistent.UpdateReq.newBuilder()
                                            .setOptions(
                                                    Persistent.UpdateReq.Options.newBuilder()
                                                            .setGroupName(GROUP)
                                                            .setStream(
                                                                    Persistent.UpdateReq
                                                                            .StreamOptions
                                                                            .newBuilder()
                                                                            .setStreamIdentifier(
                                                                                    name)))
                                            .build()));
            case "delete" ->
                    call(
                            channel,
                            PersistentSubscriptionsGrpc.getDeleteMethod(),
                            List.of(
                                    Persistent.DeleteReq.newBuilder()
                                            .setOptions(
                                                    Persistent.DeleteReq.Options.newBuilder()
                                                            .setGroupName(GROUP)
                                                            .setStreamIdentifier(name))
                                            .build()));
            case "getinfo" ->
                    call(
                            channel,
                            PersistentSubscriptionsGrpc.getGetInfoMethod(),
                            List.of(
                                    Persistent.GetInfoReq.newBuilder()
                                            .setOptions(
                                                    Persistent.GetInfoReq.Options.newBuilder()
                                                            .setGroupName(GROUP)
                                                            .setStreamIdentifier(name))
                                            .build()));
            case "replayparked" ->
                    call(
                            channel,
                            PersistentSubscriptionsGrpc.getReplayParkedMethod(),
                            List.of(
                                    Persistent.ReplayParkedReq.newBuilder()
                                            .setOptions(
                                                    Persistent.ReplayParkedReq.Options.newBuilder()
                                                            .setGroupName(GROUP)
                                                            .setStreamIdentifier(name))
                                            .build()));
            case "list" ->
                    call(
                            channel,
                            PersistentSubscriptionsGrpc.getListMethod(),
                            List.of(Persistent.ListReq.getDefaultInstance()));
            case "restartsubsystem" ->
                    call(
                            channel,
                            PersistentSubscriptionsGrpc.getRestartSubsystemMethod(),
                            List.of(EMPTY));
            case "read" -> consume(channel, name);
            default -> throw new IllegalArgumentException("add a request for " + method);
        };
    }

    /// {@return OK once the consumer is confirmed}
    private static Status.Code consume(Channel channel, Shared.StreamIdentifier stream) {
        CompletableFuture<Status.Code> result = new CompletableFuture<>();
        ClientCall<?, ?> call =
                start(
                        channel,
                        PersistentSubscriptionsGrpc.getReadMethod(),
                        List.of(
                                Persistent.ReadReq.newBuilder()
                                        .setOptions(
                                                Persistent.ReadReq.Options.newBuilder()
                                                        .setGroupName(GROUP)
                                                        .setStreamIdentifier(stream))
                                        .build()),
                        result);
        call.request(1);
        Status.Code code = result.join();
        call.cancel("confirmed", null);
        return code;
    }

    /// {@return the status of an append of one event}
    public static Status.Code append(Channel channel, String stream, String type, String json) {
        return call(channel, StreamsGrpc.getAppendMethod(), appendMessages(stream, type, json));
    }

    /// {@return the messages of an append of one event}
    public static List<AppendReq> appendMessages(String stream, String type, String json) {
        return List.of(
                AppendReq.newBuilder()
                        .setOptions(
                                AppendReq.Options.newBuilder()
                                        .setStreamIdentifier(identifier(stream))
                                        .setAny(EMPTY))
                        .build(),
                AppendReq.newBuilder()
                        .setProposedMessage(
                                AppendReq.ProposedMessage.newBuilder()
                                        .setId(newId())
                                        .putAllMetadata(systemMetadata(type))
                                        .setData(ByteString.copyFromUtf8(json)))
                        .build());
    }

    /// {@return the message of a `BatchAppend` call that appends one event at a revision}
    public static BatchAppendReq batchedAppend(String stream, long revision) {
        BatchAppendReq.Options.Builder options =
                BatchAppendReq.Options.newBuilder().setStreamIdentifier(identifier(stream));
        return BatchAppendReq.newBuilder()
                .setCorrelationId(newId())
                .setIsFinal(true)
                .setOptions(
                        revision == 0
                                ? options.setNoStream(Empty.getDefaultInstance())
                                : options.setStreamPosition(revision - 1))
                .addProposedMessages(
                        BatchAppendReq.ProposedMessage.newBuilder()
                                .setId(newId())
                                .putAllMetadata(systemMetadata("Happened")))
                .build();
    }

    private static AppendRequest records(String stream) {
        return AppendRequest.newBuilder()
                .setStream(stream)
                .addRecords(
                        AppendRecord.newBuilder()
                                .setSchema(
                                        SchemaInfo.newBuilder()
                                                .setName("Happened")
                                                .setFormat(SchemaFormat.SCHEMA_FORMAT_BYTES)))
                .build();
    }

    private static Shared.StreamIdentifier identifier(String stream) {
        return Shared.StreamIdentifier.newBuilder()
                .setStreamName(ByteString.copyFromUtf8(stream))
                .build();
    }

    private static Shared.UUID newId() {
        return Shared.UUID.newBuilder().setString(UUID.randomUUID().toString()).build();
    }

    private static Map<String, String> systemMetadata(String type) {
        return Map.of("type", type, "content-type", "application/json");
    }

    /// {@return the status of a call, or that of an error among its responses}
    public static <Q, R> Status.Code call(
            Channel channel, MethodDescriptor<Q, R> method, List<Q> requests) {
        CompletableFuture<Status.Code> result = new CompletableFuture<>();
        ClientCall<Q, R> call = start(channel, method, requests, result);
        call.request(Integer.MAX_VALUE);
        call.halfClose();
        return result.join();
    }

    /// {@return a call that has sent some messages, and neither ends nor reads}
    ///
    /// @param result gets the status
    public static <Q, R> ClientCall<Q, R> start(
            Channel channel,
            MethodDescriptor<Q, R> method,
            List<Q> requests,
            CompletableFuture<Status.Code> result) {
        ClientCall<Q, R> call =
                channel.newCall(method, CallOptions.DEFAULT.withDeadlineAfter(2, TimeUnit.MINUTES));
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(R response) {
                        if (response instanceof BatchAppendResp batch && batch.hasError()) {
                            result.complete(
                                    Status.fromCodeValue(batch.getError().getCode()).getCode());
                        } else if (response instanceof Persistent.ReadResp) {
                            result.complete(Status.Code.OK);
                        }
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        result.complete(status.getCode());
                    }
                },
                new Metadata());
        requests.forEach(call::sendMessage);
        return call;
    }
}
