package io.ridgeline.kurrentdb;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.NettyServerBuilder;
import io.ridgeline.kurrentdb.call.ClientErrors;
import io.ridgeline.kurrentdb.call.ErrorTrailers;
import io.ridgeline.kurrentdb.call.FrontCall;
import io.ridgeline.kurrentdb.call.KurrentMethod;
import io.ridgeline.kurrentdb.call.RequestHandler;
import io.ridgeline.kurrentdb.discovery.Gossip;
import io.ridgeline.kurrentdb.discovery.Redirects;
import io.ridgeline.kurrentdb.discovery.ServerFeatures;
import io.ridgeline.kurrentdb.persistent.SubscriptionCommands;
import io.ridgeline.kurrentdb.persistent.SubscriptionConsumer;
import io.ridgeline.kurrentdb.read.ReadCall;
import io.ridgeline.kurrentdb.write.AppendCall;
import io.ridgeline.kurrentdb.write.AppendSessionCall;
import io.ridgeline.kurrentdb.write.BatchAppendCall;
import io.ridgeline.kurrentdb.write.DeleteCall;
import io.ridgeline.runtime.call.RequestHeap;
import io.ridgeline.runtime.node.Front;
import io.ridgeline.runtime.node.Node;
import io.ridgeline.runtime.store.Stores;
import io.ridgeline.runtime.wire.ByteArrayMarshaller;
import io.ridgeline.runtime.wire.EncodedMessage;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Adds the services of KurrentDB to the node's gRPC server.
public final class KurrentDbFront implements Front {
    private final Node node;
    private final Stores stores;

    /// Null unless `ridgeline.kurrentdb.redirects` is set.
    private final @Nullable Redirects redirects;

    /// Called by [java.util.ServiceLoader].
    public static final class Provider implements Front.Provider {
        @Override
        public Front create(Dependencies node) {
            return new KurrentDbFront(node);
        }
    }

    private KurrentDbFront(Dependencies dependencies) {
        stores = dependencies.stores();
        node = dependencies.node();
        redirects =
                node.configuration().values().kurrentdb().redirects() ? new Redirects(node) : null;
    }

    @Override
    public void addServices(NettyServerBuilder server) {
        boolean isEnabled = node.configuration().values().kurrentdb().enabled();
        Map<String, ServerServiceDefinition.Builder> services = new HashMap<>();
        for (KurrentMethod each : KurrentMethod.values()) {
            services.computeIfAbsent(each.service(), ServerServiceDefinition::builder)
                    .addMethod(
                            describe(each.service(), each.method(), each.type())
                                    .setSchemaDescriptor(
                                            new RequestHeap.RequestType(
                                                    () -> RequestTypes.of(each)))
                                    .build(),
                            isEnabled
                                    ? (call, headers) -> start(each, call, headers)
                                    : refusing(
                                            "this node does not serve clients of KurrentDB: ridgeline.kurrentdb.enabled is false"));
        }
        for (MissingService missing : MissingService.ALL) {
            for (String method : missing.methods()) {
                services.computeIfAbsent(missing.name(), ServerServiceDefinition::builder)
                        .addMethod(
                                describe(missing.name(), method, MethodType.UNKNOWN).build(),
                                refusing(missing.alternative()));
            }
        }
        services.values().forEach(service -> server.addService(service.build()));
        if (redirects != null) {
            server.addTransportFilter(redirects);
        }
        server.intercept(new ErrorTrailers(Set.copyOf(services.keySet())));
    }

    private ServerCall.Listener<byte[]> start(
            KurrentMethod method, ServerCall<byte[], EncodedMessage> call, Metadata headers) {
        boolean isDiscovery =
                method == KurrentMethod.GOSSIP || method == KurrentMethod.GET_SUPPORTED_METHODS;
        return redirects != null && !isDiscovery && redirects.refuse(call, headers)
                ? new ServerCall.Listener<>() {}
                : FrontCall.start(call, headers, node, stores, front -> handlerOf(method, front));
    }

    private RequestHandler handlerOf(KurrentMethod method, FrontCall call) {
        return switch (method) {
            case READ -> call.afterRequest(() -> ReadCall.begin(call));
            case APPEND -> new AppendCall(call);
            case BATCH_APPEND -> new BatchAppendCall(call);
            case APPEND_SESSION -> new AppendSessionCall(call);
            case GET_SUPPORTED_METHODS -> blocking(call, ServerFeatures::serve);
            case GOSSIP -> blocking(call, _ -> Gossip.serve(call, node));
            case DELETE -> blocking(call, DeleteCall::delete);
            case TOMBSTONE -> blocking(call, DeleteCall::tombstone);
            case PERSISTENT_READ -> blocking(call, SubscriptionConsumer::serve);
            case PERSISTENT_CREATE -> command(call, SubscriptionCommands::create);
            case PERSISTENT_UPDATE -> command(call, SubscriptionCommands::update);
            case PERSISTENT_DELETE -> command(call, SubscriptionCommands::delete);
            case PERSISTENT_GET_INFO -> command(call, SubscriptionCommands::getInfo);
            case PERSISTENT_LIST -> command(call, SubscriptionCommands::list);
            case PERSISTENT_REPLAY_PARKED -> command(call, SubscriptionCommands::replayParked);
            case PERSISTENT_RESTART_SUBSYSTEM ->
                    blocking(
                            call,
                            _ -> {
                                throw ClientErrors.unsupported(
                                        "persistent subscriptions are consumer groups, which need no restart; see 'ridgeline group list' for their state");
                            });
        };
    }

    private static RequestHandler blocking(FrontCall call, Consumer<FrontCall> serve) {
        return call.afterRequest(() -> call.finishOnThread(() -> serve.accept(call)));
    }

    private static RequestHandler command(FrontCall call, Consumer<SubscriptionCommands> command) {
        return blocking(call, _ -> command.accept(new SubscriptionCommands(call)));
    }

    /// The handlers parse the bytes, so that they can say why a message is malformed.
    private static MethodDescriptor.Builder<byte[], EncodedMessage> describe(
            String service, String method, MethodType type) {
        return MethodDescriptor.newBuilder(
                        ByteArrayMarshaller.MARSHALLER, EncodedMessage.MARSHALLER)
                .setFullMethodName(MethodDescriptor.generateFullMethodName(service, method))
                .setType(type);
    }

    private static ServerCallHandler<byte[], EncodedMessage> refusing(String message) {
        return (call, _) -> {
            ClientErrors.unsupported(message).refusal().end(call::close);
            return new ServerCall.Listener<>() {};
        };
    }
}
