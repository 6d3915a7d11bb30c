package io.ridgeline.http.group;

import io.ridgeline.api.v1.ConsumeRequest;
import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.http.exchange.Exchange;
import io.ridgeline.http.exchange.Problem;
import io.ridgeline.runtime.memory.MemoryShare;
import io.ridgeline.runtime.refusal.Refusal;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/// The members that have joined at this node over HTTP. The node's limit on members bounds their
/// number. Thread-safe.
final class Members {
    private final MemoryShare memory;
    private final Map<String, Member> byId = new ConcurrentHashMap<>();

    Members(MemoryShare memory) {
        this.memory = memory;
    }

    static Problem lost(String group) {
        return new Problem(
                Refusal.of(
                        ErrorCode.ASSIGNMENT_LOST,
                        "this node has no such member of the group "
                                + group
                                + ": it has timed out, was removed, or has joined at another node; join again, and send all its requests to one node",
                        Map.of("group", group)));
    }

    /// {@return the id of a new member}
    Future<String> join(Exchange exchange, ConsumeRequest.Join.Builder join, Duration timeout) {
        String id = UUID.randomUUID().toString();
        Member member = new Member(exchange, exchange.variable("group"), memory, timeout);
        byId.put(id, member);
        member.ended().onComplete(_ -> byId.remove(id));
        return member.join(join).map(id);
    }

    /// Runs an action on the event loop of the member in the path of a request. Those of other
    /// users seem not to exist.
    ///
    /// @return completes on the event loop of the request
    <T> Future<T> with(Exchange exchange, Function<Member, Future<T>> action) {
        String group = exchange.variable("group");
        Member member = byId.get(exchange.variable("member"));
        if (member == null || !member.belongsTo(group, exchange.login().user())) {
            return Future.failedFuture(lost(group));
        }
        Promise<T> result = Promise.promise();
        member.context()
                .runOnContext(_ ->
                        Future.succeededFuture(member)
                                .compose(action)
                                .onComplete(outcome ->
                                        exchange.context()
                                                .runOnContext(_ -> result.handle(outcome))));
        return result.future();
    }
}
