package io.ridgeline.admin;

import io.ridgeline.api.v1.AdminGrpc;
import io.ridgeline.api.v1.AuditRecord;
import io.ridgeline.api.v1.GetDiagnosticsRequest;
import io.ridgeline.api.v1.GetDiagnosticsResponse;
import io.ridgeline.api.v1.GetNodeDetailsRequest;
import io.ridgeline.api.v1.HealthFinding;
import io.ridgeline.api.v1.ListAuditRecordsRequest;
import io.ridgeline.api.v1.ListAuditRecordsResponse;
import io.ridgeline.api.v1.ListLocksRequest;
import io.ridgeline.api.v1.ListLocksResponse;
import io.ridgeline.api.v1.ListSubscribersRequest;
import io.ridgeline.api.v1.LockedKey;
import io.ridgeline.api.v1.NodeDetails;
import io.ridgeline.api.v1.PeerDetails;
import io.ridgeline.api.v1.Subscriber;
import io.ridgeline.client.ClusterCalls;
import io.ridgeline.client.ErrorCode;
import io.ridgeline.client.RidgelineException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;

/// Reports the state of a cluster to operators. Needs the role `operator` or `admin`. Thread-safe.
///
/// Each method asks all members at the same time, at the addresses that they advertise, and blocks
/// for a few seconds at most for those that do not answer. If all are too slow, it asks again until
/// the client's timeout. It throws [RidgelineException] if no node answers, or if access is denied.
/// The results are the messages of `monitoring.proto`, which documents their fields.
public final class Monitoring {
    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final Duration SLOW_TIMEOUT = Duration.ofSeconds(15);
    private static final Duration RETRY_PAUSE = Duration.ofMillis(200);

    private final ClusterCalls calls;

    /// The answers of all nodes to one request, and the failures of those that did not answer.
    ///
    /// @param <T> the type of an answer
    /// @param byNode the answers, by the name of the node
    /// @param failures the reason for each missing answer, by the name of the node
    public record Answers<T>(SortedMap<String, T> byNode, SortedMap<String, String> failures) {}

    Monitoring(ClusterCalls calls) {
        this.calls = calls;
    }

    /// {@return the health, load and lag of each node} The findings include `WRONG_ADDRESS` for a
    /// member at whose address another node answers.
    public Answers<NodeDetails> nodes() {
        List<HealthFinding> wrongAddresses = new ArrayList<>();
        Answers<NodeDetails> answers =
                askAll(
                        (node, address) ->
                                calls.askMember(
                                        node,
                                        address,
                                        AdminGrpc.getGetNodeDetailsMethod(),
                                        GetNodeDetailsRequest.getDefaultInstance(),
                                        TIMEOUT),
                        (node, failure) -> {
                            String other = failure.details().get(ClusterCalls.ANSWERED_BY);
                            if (other != null) {
                                wrongAddresses.add(wrongAddress(node, other));
                            }
                        });
        // The first node is asked at the address that the user gave, whichever it advertises.
        Map<String, String> owners = new HashMap<>();
        for (NodeDetails details : answers.byNode().values()) {
            for (PeerDetails peer : details.getPeersList()) {
                if (peer.getConnected()
                        && !peer.getClientAddress().isEmpty()
                        && answers.byNode().containsKey(peer.getNode())) {
                    String other = owners.putIfAbsent(peer.getClientAddress(), peer.getNode());
                    if (other != null && !other.equals(peer.getNode())) {
                        wrongAddresses.add(wrongAddress(peer.getNode(), other));
                    }
                }
            }
        }
        List<HealthFinding> distinct = wrongAddresses.stream().distinct().toList();
        answers.byNode()
                .replaceAll(
                        (node, details) -> details.toBuilder().addAllFindings(distinct).build());
        return answers;
    }

    private static HealthFinding wrongAddress(String node, String other) {
        return HealthFinding.newBuilder()
                .setCode("WRONG_ADDRESS")
                .setNode(node)
                .setMessage(
                        "%s and %s have the same address for clients, so only one of them can be reached there"
                                .formatted(node, other))
                .setNextStep(
                        "give each node its own address in ridgeline.advertise, and restart it")
                .build();
    }

    /// {@return the keys that open transactions have locked, by the node that coordinates them}
    public Answers<List<LockedKey>> locks() {
        return askAll((node, address) ->
                calls.askMember(
                                node,
                                address,
                                AdminGrpc.getListLocksMethod(),
                                ListLocksRequest.getDefaultInstance(),
                                TIMEOUT)
                        .thenApply(ListLocksResponse::getLocksList));
    }

    /// {@return the subscriptions that each node serves}
    public Answers<List<Subscriber>> subscribers() {
        return askAll((node, address) -> subscribers(node, address, 0, new ArrayList<>()));
    }

    private CompletableFuture<List<Subscriber>> subscribers(
            String node, String address, long token, List<Subscriber> all) {
        return calls.askMember(
                        node,
                        address,
                        AdminGrpc.getListSubscribersMethod(),
                        ListSubscribersRequest.newBuilder().setPageToken(token).build(),
                        TIMEOUT)
                .thenCompose(page -> {
                    all.addAll(page.getSubscribersList());
                    return page.getNextPageToken() == 0
                            ? CompletableFuture.completedFuture(all)
                            : subscribers(node, address, page.getNextPageToken(), all);
                });
    }

    /// {@return the audit records of each node, oldest first}
    ///
    /// @param request selects the records; its limit applies to each node
    public Answers<List<AuditRecord>> auditRecords(ListAuditRecordsRequest request) {
        return askAll((node, address) ->
                calls.askMember(
                                node,
                                address,
                                AdminGrpc.getListAuditRecordsMethod(),
                                request,
                                SLOW_TIMEOUT)
                        .thenApply(ListAuditRecordsResponse::getRecordsList));
    }

    /// {@return each node's diagnostics for a bug report, as a map from file name to content}
    public Answers<Map<String, String>> diagnostics() {
        return askAll((node, address) ->
                calls.askMember(
                                node,
                                address,
                                AdminGrpc.getGetDiagnosticsMethod(),
                                GetDiagnosticsRequest.getDefaultInstance(),
                                SLOW_TIMEOUT)
                        .thenApply(GetDiagnosticsResponse::getFilesMap));
    }

    private <T> Answers<T> askAll(BiFunction<String, String, CompletableFuture<T>> question) {
        return askAll(question, (node, failure) -> {});
    }

    /// @param question gets the name and the address of a member
    private <T> Answers<T> askAll(
            BiFunction<String, String, CompletableFuture<T>> question,
            BiConsumer<String, RidgelineException> onFailure) {
        long startedNanos = System.nanoTime();
        while (true) {
            try {
                return askAllOnce(question, onFailure);
            } catch (RidgelineException e) {
                if (e.code() != ErrorCode.TIMEOUT
                        || System.nanoTime() - startedNanos >= calls.timeout().toNanos()) {
                    throw e;
                }
                // A proxy may report the timeout at once.
                LockSupport.parkNanos(RETRY_PAUSE.toNanos());
            }
        }
    }

    private <T> Answers<T> askAllOnce(
            BiFunction<String, String, CompletableFuture<T>> question,
            BiConsumer<String, RidgelineException> onFailure) {
        SortedMap<String, CompletableFuture<T>> asked = new TreeMap<>();
        ClusterCalls.await(calls.memberAddresses())
                .forEach((node, address) -> asked.put(node, question.apply(node, address)));
        Answers<T> answers = new Answers<>(new TreeMap<>(), new TreeMap<>());
        List<RidgelineException> failures = new ArrayList<>();
        asked.forEach((node, answer) -> {
            try {
                answers.byNode().put(node, ClusterCalls.await(answer));
            } catch (RidgelineException e) {
                onFailure.accept(node, e);
                answers.failures().put(node, String.valueOf(e.getMessage()));
                failures.add(e);
            }
        });
        if (answers.byNode().isEmpty() && !failures.isEmpty()) {
            // A node that is only slow may still answer, even if the others are down.
            throw failures.stream()
                    .filter(failure -> failure.code() == ErrorCode.TIMEOUT)
                    .findFirst()
                    .orElse(failures.get(failures.size() - 1));
        }
        return answers;
    }
}
