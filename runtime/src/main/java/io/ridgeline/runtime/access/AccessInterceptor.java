package io.ridgeline.runtime.access;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.ridgeline.api.v1.EventStoreGrpc;
import io.ridgeline.runtime.call.TrackedCall;
import io.ridgeline.runtime.refusal.Refusal;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/// Authenticates each call, and checks that a role of the user allows it.
///
/// Long-lived calls are checked again every few seconds, and end when their token has expired, or
/// the rights of their user have changed. A `ShortReads` call is also checked for each request, so
/// that a read in it needs the same login as a call of its own.
public final class AccessInterceptor implements ServerInterceptor {
    private static final Logger LOG = Logger.getLogger(AccessInterceptor.class);

    /// Load balancers and orchestrators ask the first whether the node is ready. Clients of
    /// KurrentDB use the others to find a node, and send no credentials to them.
    private static final Set<String> OPEN_SERVICES =
            Set.of(
                    "grpc.health.v1.Health",
                    "event_store.client.gossip.Gossip",
                    "event_store.client.server_features.ServerFeatures");

    private static final String SHORT_READS =
            EventStoreGrpc.getShortReadsMethod().getFullMethodName();

    private final AccessControl access;
    private final Set<OpenCall> openCalls = ConcurrentHashMap.newKeySet();

    /// A call that can last for a long time.
    private record OpenCall(
            Credentials credentials, User user, RevocableCall<?, ?> call, TrackedCall tracked) {}

    /// @param access knows the users
    public AccessInterceptor(AccessControl access) {
        this.access = access;
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        MethodDescriptor<Q, R> method = call.getMethodDescriptor();
        if (OPEN_SERVICES.contains(String.valueOf(method.getServiceName()))) {
            return next.startCall(call, headers);
        }
        Caller caller = Caller.of(call, headers);
        if (caller.isNode()) {
            return Contexts.interceptCall(contextOf(caller, User.NODE), call, headers, next);
        } else if (!access.isEnabled()) {
            return Contexts.interceptCall(contextOf(caller, User.ANYONE), call, headers, next);
        }
        return switch (access.authenticate(caller.credentials())) {
            case Authentication.Denied denied ->
                    deny(
                            call,
                            "address " + caller.address(),
                            AccessRefusals.unauthenticated(denied.reason()));
            case Authentication.Unavailable(String reason) ->
                    end(call, AccessRefusals.cannotCheck(reason));
            case Authentication.Accepted(User user) -> {
                Permission needed = MethodRights.of(method).orElse(null);
                yield needed == null || user.has(needed)
                        ? start(call, headers, next, caller, user)
                        : deny(call, "user " + user.name(), missingRole(user, method, needed));
            }
        };
    }

    private <Q> ServerCall.Listener<Q> deny(ServerCall<Q, ?> call, String caller, Refusal refusal) {
        access.onDenied(caller, refusal.message());
        return end(call, refusal);
    }

    private static <Q> ServerCall.Listener<Q> end(ServerCall<Q, ?> call, Refusal refusal) {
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

    private Context contextOf(Caller caller, User user) {
        return caller.attachedTo(
                access.accessOf(user, caller.address()).attachedTo(Context.current()));
    }

    private <Q, R> ServerCall.Listener<Q> start(
            ServerCall<Q, R> call,
            Metadata headers,
            ServerCallHandler<Q, R> next,
            Caller caller,
            User user) {
        Context context = contextOf(caller, user);
        TrackedCall tracked = TrackedCall.current();
        if (tracked == null
                || call.getMethodDescriptor().getType() == MethodDescriptor.MethodType.UNARY) {
            return Contexts.interceptCall(context, call, headers, next);
        }
        RevocableCall<Q, R> revocable = new RevocableCall<>(call);
        OpenCall open = new OpenCall(caller.credentials(), user, revocable, tracked);
        openCalls.add(open);
        boolean checksEachRequest =
                SHORT_READS.equals(call.getMethodDescriptor().getFullMethodName());
        return new SimpleForwardingServerCallListener<>(
                Contexts.interceptCall(context, revocable, headers, next)) {
            @Override
            public void onMessage(Q message) {
                if (checksEachRequest) {
                    revokeIfChanged(open);
                }
                if (!revocable.isRevoked()) {
                    super.onMessage(message);
                }
            }

            @Override
            public void onCancel() {
                openCalls.remove(open);
                super.onCancel();
            }

            @Override
            public void onComplete() {
                openCalls.remove(open);
                if (revocable.isRevoked()) {
                    super.onCancel();
                } else {
                    super.onComplete();
                }
            }
        };
    }

    /// Reads changed users, and ends the calls of those that have lost their rights. Called every
    /// few seconds by one thread; may block.
    public void refresh() {
        access.refreshUsers();
        Map<String, String> changes = new TreeMap<>();
        for (OpenCall open : openCalls) {
            if (open.call.isRevoked()) {
                // The reason is still queued behind responses that the client does not read.
                open.tracked.reset();
                continue;
            }
            String change = revokeIfChanged(open);
            if (change != null) {
                changes.put(open.user.name(), change);
            }
        }
        changes.forEach(
                (user, change) -> LOG.infof("ended the open calls of user %s: %s", user, change));
    }

    /// {@return why the call was ended; null if its login is as it was}
    private @Nullable String revokeIfChanged(OpenCall open) {
        String change =
                switch (access.authenticate(open.credentials)) {
                    case Authentication.Accepted(User user) ->
                            user.equals(open.user)
                                    ? null
                                    : "the rights of user " + user.name() + " have changed";
                    case Authentication.Denied(String reason) -> reason;
                    case Authentication.Unavailable(String reason) -> reason;
                };
        if (change != null) {
            open.call.revoke(AccessRefusals.loginEnded(change));
        }
        return change;
    }
}
