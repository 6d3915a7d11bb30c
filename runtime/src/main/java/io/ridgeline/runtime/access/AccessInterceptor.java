package io.ridgeline.runtime.access;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.ridgeline.api.v1.AdminGrpc;
import io.ridgeline.api.v1.EventStoreGrpc;
import io.ridgeline.api.v1.SchemaRegistryGrpc;
import io.ridgeline.runtime.call.TrackedCall;
import io.ridgeline.runtime.refusal.AccessRefusals;
import io.ridgeline.runtime.refusal.Refusal;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Authenticates each call, and checks that a role of the user allows it.
///
/// Long-lived calls are checked again every few seconds, and end when their token has expired, or
/// the rights of their user have changed.
public final class AccessInterceptor implements ServerInterceptor {
    private static final Metadata.Key<String> AUTHORIZATION =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);

    /// The service that load balancers and orchestrators ask whether the node is ready.
    private static final String HEALTH_SERVICE = "grpc.health.v1.Health";

    private static final Set<String> WRITES =
            names(
                    EventStoreGrpc.getAppendMethod(),
                    EventStoreGrpc.getAppendStreamMethod(),
                    EventStoreGrpc.getAppendAcrossMethod());

    /// Methods that every user may call. Clients need them to find the nodes.
    private static final Set<String> OPEN_TO_ALL_USERS =
            names(EventStoreGrpc.getGetRoutingMethod(), AdminGrpc.getGetStatusMethod());

    private final AccessControl access;
    private final Set<OpenCall> openCalls = ConcurrentHashMap.newKeySet();

    /// A call that can last for a long time.
    private record OpenCall(Credentials credentials, User user, TrackedCall call) {}

    /// @param access knows the users
    public AccessInterceptor(AccessControl access) {
        this.access = access;
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        MethodDescriptor<Q, R> method = call.getMethodDescriptor();
        if (HEALTH_SERVICE.equals(method.getServiceName())) {
            return next.startCall(call, headers);
        } else if (!access.isEnabled()) {
            return Contexts.interceptCall(
                    new CallAccess(User.ANYONE, address(call), access::onDenied)
                            .attachedTo(Context.current()),
                    call,
                    headers,
                    next);
        }
        Credentials credentials =
                Credentials.of(
                        headers.get(AUTHORIZATION),
                        call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION));
        return switch (access.authenticate(credentials)) {
            case Authentication.Denied denied ->
                    deny(
                            call,
                            "address " + address(call),
                            AccessRefusals.unauthenticated(denied.reason()));
            case Authentication.Accepted(User user) -> {
                Permission needed = permission(method);
                yield needed == null || user.has(needed)
                        ? start(call, headers, next, credentials, user)
                        : deny(call, "user " + user.name(), missingRole(user, method, needed));
            }
        };
    }

    private <Q> ServerCall.Listener<Q> deny(ServerCall<Q, ?> call, String caller, Refusal refusal) {
        access.onDenied(caller, refusal.message());
        refusal.end(call::close);
        return new ServerCall.Listener<>() {};
    }

    private static Refusal missingRole(
            User user, MethodDescriptor<?, ?> method, Permission needed) {
        return AccessRefusals.missingRole(
                user.name(),
                String.valueOf(method.getBareMethodName()),
                Stream.of(Role.values())
                        .filter(role -> role.has(needed))
                        .map(Role::toString)
                        .collect(Collectors.joining(" or ")));
    }

    private static String address(ServerCall<?, ?> call) {
        SocketAddress address = call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
        return address instanceof InetSocketAddress ip && ip.getAddress() != null
                ? ip.getAddress().getHostAddress()
                : String.valueOf(address);
    }

    /// {@return the permission that a method needs; null if every user may call it}
    private static @Nullable Permission permission(MethodDescriptor<?, ?> method) {
        String name = method.getFullMethodName();
        if (OPEN_TO_ALL_USERS.contains(name)) {
            return null;
        } else if (WRITES.contains(name)) {
            return Permission.WRITE;
        } else if (EventStoreGrpc.SERVICE_NAME.equals(method.getServiceName())) {
            return Permission.READ;
        } else if (SchemaRegistryGrpc.SERVICE_NAME.equals(method.getServiceName())) {
            // The call itself checks that its user has a role.
            boolean isList =
                    name.equals(SchemaRegistryGrpc.getListSchemasMethod().getFullMethodName());
            return isList ? null : Permission.OPERATE;
        }
        return AdminGrpc.SERVICE_NAME.equals(method.getServiceName()) ? Permission.OPERATE : null;
    }

    private static Set<String> names(MethodDescriptor<?, ?>... methods) {
        return Stream.of(methods)
                .map(MethodDescriptor::getFullMethodName)
                .collect(Collectors.toUnmodifiableSet());
    }

    private <Q, R> ServerCall.Listener<Q> start(
            ServerCall<Q, R> call,
            Metadata headers,
            ServerCallHandler<Q, R> next,
            Credentials credentials,
            User user) {
        Context context =
                new CallAccess(user, address(call), access::onDenied).attachedTo(Context.current());
        TrackedCall tracked = TrackedCall.current();
        if (tracked == null
                || call.getMethodDescriptor().getType() == MethodDescriptor.MethodType.UNARY) {
            return Contexts.interceptCall(context, call, headers, next);
        }
        OpenCall open = new OpenCall(credentials, user, tracked);
        openCalls.add(open);
        return new SimpleForwardingServerCallListener<>(
                Contexts.interceptCall(context, call, headers, next)) {
            @Override
            public void onCancel() {
                openCalls.remove(open);
                super.onCancel();
            }

            @Override
            public void onComplete() {
                openCalls.remove(open);
                super.onComplete();
            }
        };
    }

    /// Reads changed users, and ends the calls of those that have lost their rights. Their clients
    /// reconnect, and learn the reason then. Called every few seconds by one thread; may block.
    public void refresh() {
        access.refresh();
        for (OpenCall open : openCalls) {
            boolean isUnchanged =
                    access.authenticate(open.credentials)
                                    instanceof Authentication.Accepted(User user)
                            && user.equals(open.user);
            if (!isUnchanged) {
                open.call.reset();
            }
        }
    }
}
