package io.ridgeline.kurrentdb;

import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerServiceDefinition;
import io.quarkus.grpc.api.ServerBuilderCustomizer;
import io.quarkus.grpc.runtime.config.GrpcServerConfiguration;
import io.ridgeline.kurrentdb.call.ClientErrors;
import io.ridgeline.kurrentdb.call.FrontCall;
import io.ridgeline.kurrentdb.call.KurrentMethod;
import io.ridgeline.kurrentdb.discovery.Gossip;
import io.ridgeline.kurrentdb.discovery.ServerFeatures;
import io.ridgeline.kurrentdb.persistent.SubscriptionCommands;
import io.ridgeline.kurrentdb.persistent.SubscriptionConsumer;
import io.ridgeline.kurrentdb.read.ReadCall;
import io.ridgeline.kurrentdb.write.AppendCall;
import io.ridgeline.kurrentdb.write.AppendSessionCall;
import io.ridgeline.kurrentdb.write.BatchAppendCall;
import io.ridgeline.kurrentdb.write.DeleteCall;
import io.ridgeline.runtime.node.Node;
import io.ridgeline.runtime.store.Stores;
import io.ridgeline.runtime.wire.ByteArrayMarshaller;
import io.vertx.grpc.VertxServerBuilder;
import jakarta.inject.Singleton;
import java.util.HashMap;
import java.util.Map;

/// Adds the services of KurrentDB to the node's gRPC server.
@Singleton
final class KurrentDbFront implements ServerBuilderCustomizer<VertxServerBuilder> {
    private final Node node;
    private final Stores stores;

    KurrentDbFront(Node node, Stores stores) {
        this.stores = stores;
        this.node = node;
    }

    @Override
    public void customize(GrpcServerConfiguration configuration, VertxServerBuilder server) {
        boolean isEnabled = node.configuration().values().kurrentdb().enabled();
        Map<String, ServerServiceDefinition.Builder> services = new HashMap<>();
        for (KurrentMethod each : KurrentMethod.values()) {
            services.computeIfAbsent(each.service(), ServerServiceDefinition::builder)
                    .addMethod(
                            describe(each.service(), each.method(), each.type()),
                            isEnabled
                                    ? (call, headers) ->
                                            FrontCall.start(
                                                    call,
                                                    headers,
                                                    node,
                                                    stores,
                                                    front -> serve(each, front))
                                    : refusing(
                                            "this node does not serve clients of KurrentDB: ridgeline.kurrentdb.enabled is false"));
        }
        for (MissingService missing : MissingService.ALL) {
            for (String method : missing.methods()) {
                services.computeIfAbsent(missing.name(), ServerServiceDefinition::builder)
                        .addMethod(
                                describe(missing.name(), method, MethodType.UNKNOWN),
                                refusing(missing.alternative()));
            }
        }
        services.values().forEach(service -> server.addService(service.build()));
    }

    private void serve(KurrentMethod method, FrontCall call) {
        switch (method) {
            case GET_SUPPORTED_METHODS -> ServerFeatures.serve(call);
            case GOSSIP -> Gossip.serve(call, node);
            case READ -> ReadCall.serve(call);
            case APPEND -> AppendCall.serve(call);
            case BATCH_APPEND -> BatchAppendCall.serve(call);
            case DELETE -> DeleteCall.delete(call);
            case TOMBSTONE -> DeleteCall.tombstone(call);
            case APPEND_SESSION -> AppendSessionCall.serve(call);
            case PERSISTENT_READ -> SubscriptionConsumer.serve(call);
            case PERSISTENT_CREATE -> new SubscriptionCommands(call).create();
            case PERSISTENT_UPDATE -> new SubscriptionCommands(call).update();
            case PERSISTENT_DELETE -> new SubscriptionCommands(call).delete();
            case PERSISTENT_GET_INFO -> new SubscriptionCommands(call).getInfo();
            case PERSISTENT_LIST -> new SubscriptionCommands(call).list();
            case PERSISTENT_REPLAY_PARKED -> new SubscriptionCommands(call).replayParked();
            case PERSISTENT_RESTART_SUBSYSTEM ->
                    throw ClientErrors.unsupported(
                            "persistent subscriptions are consumer groups, which need no restart; see 'ridgeline group list' for their state");
        }
    }

    /// The handlers parse the bytes, so that they can say why a message is malformed.
    private static MethodDescriptor<byte[], byte[]> describe(
            String service, String method, MethodType type) {
        return MethodDescriptor.newBuilder(
                        ByteArrayMarshaller.MARSHALLER, ByteArrayMarshaller.MARSHALLER)
                .setFullMethodName(MethodDescriptor.generateFullMethodName(service, method))
                .setType(type)
                .build();
    }

    private static ServerCallHandler<byte[], byte[]> refusing(String message) {
        return (call, _) -> {
            ClientErrors.unsupported(message).refusal().end(call::close);
            return new ServerCall.Listener<>() {};
        };
    }
}
