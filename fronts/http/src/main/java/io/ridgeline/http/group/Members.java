package io.ridgeline.http.group;

import io.ridgeline.api.v1.ConsumeRequest;
import io.ridgeline.api.v1.ConsumeResponse;
import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.http.exchange.Exchange;
import io.ridgeline.http.exchange.Problem;
import io.ridgeline.runtime.context.NodeContext;
import io.ridgeline.runtime.memory.MemoryShare;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.spi.NodeId;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/// The members that have joined at this node over HTTP. The node's limit on members bounds their
/// number. Thread-safe.
final class Members {
    private final MemoryShare memory;
    private final Map<String, Member> byId = new ConcurrentHashMap<>();

    private final NodeId self;
    private final MemberRelay relay;

    Members(NodeContext node, MemoryShare memory) {
        this.memory = memory;
        self = node.self();
        relay = new MemberRelay(node, request -> serveHere(request, _ -> {}));
    }

    static Problem lost(String group) {
        return new Problem(
                Refusal.of(
                        ErrorCode.ASSIGNMENT_LOST,
                        "there is no such member of the group "
                                + group
                                + ": it has timed out, was removed, or its node does not answer; join again",
                        Map.of("group", group)));
    }

    /// {@return the id of a new member, which ends with the name of this node}
    Future<String> join(Exchange exchange, ConsumeRequest.Join.Builder join, Duration timeout) {
        String id = UUID.randomUUID() + "." + self.name();
        Member member = new Member(exchange, exchange.variable("group"), memory, timeout);
        byId.put(id, member);
        member.ended().onComplete(_ -> byId.remove(id));
        return member.join(join).map(id);
    }

    /// Serves a request at the node that has its member.
    ///
    /// @return the batch of a fetch; completes on the event loop of the request
    Future<Optional<ConsumeResponse.Batch>> serve(Exchange exchange, MemberRequest request) {
        NodeId node = nodeOf(request.member());
        Promise<Optional<ConsumeResponse.Batch>> result = Promise.promise();
        (node.equals(self) ? serveHere(request, exchange::onEnd) : relay.send(node, request))
                .onComplete(
                        outcome -> exchange.context().runOnContext(_ -> result.handle(outcome)));
        return result.future();
    }

    private NodeId nodeOf(String member) {
        int dot = member.indexOf('.');
        try {
            return dot < 0 ? self : new NodeId(member.substring(dot + 1));
        } catch (IllegalArgumentException _) {
            return self;
        }
    }

    /// The members of other users seem not to exist.
    ///
    /// @param onEnd registers an action for the end of the HTTP request
    private Future<Optional<ConsumeResponse.Batch>> serveHere(
            MemberRequest request, Consumer<Runnable> onEnd) {
        Member member = byId.get(request.member());
        if (member == null || !member.belongsTo(request.group(), request.user())) {
            return Future.failedFuture(lost(request.group()));
        }
        Promise<Optional<ConsumeResponse.Batch>> result = Promise.promise();
        member.context()
                .runOnContext(_ -> {
                    try {
                        member.serve(request, result);
                    } catch (RuntimeException e) {
                        result.tryFail(e);
                    }
                });
        // A client that has gone must not keep its member alive.
        onEnd.accept(
                () -> member.context().runOnContext(_ -> result.tryComplete(Optional.empty())));
        return result.future();
    }
}
