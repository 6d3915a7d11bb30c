package io.ridgeline.client;

import io.ridgeline.api.v1.AdminGrpc;
import io.ridgeline.api.v1.AuditRecord;
import io.ridgeline.api.v1.GetDiagnosticsRequest;
import io.ridgeline.api.v1.GetDiagnosticsResponse;
import io.ridgeline.api.v1.GetNodeDetailsRequest;
import io.ridgeline.api.v1.ListAuditRecordsRequest;
import io.ridgeline.api.v1.ListAuditRecordsResponse;
import io.ridgeline.api.v1.ListLocksRequest;
import io.ridgeline.api.v1.ListLocksResponse;
import io.ridgeline.api.v1.ListSubscribersRequest;
import io.ridgeline.api.v1.LockedKey;
import io.ridgeline.api.v1.NodeDetails;
import io.ridgeline.api.v1.Subscriber;
import io.ridgeline.client.internal.UnaryCalls;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/// Shows operators the state of a cluster. Needs the role `operator` or `admin`. Thread-safe.
///
/// Each method asks all members at the same time, at the addresses that they advertise, and blocks
/// for a few seconds at most for those that do not answer. It throws [RidgelineException] if no
/// node answers, or if access is denied. The results are the messages of `monitoring.proto`, which
/// documents their fields.
public final class Monitoring {
    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final Duration SLOW_TIMEOUT = Duration.ofSeconds(15);

    private final UnaryCalls calls;

    /// The answers of all members.
    ///
    /// @param <T> the type of an answer
    /// @param byNode the answers, by the name of the node
    /// @param failures the reason for each missing answer, by the name of the node
    public record Answers<T>(SortedMap<String, T> byNode, SortedMap<String, String> failures) {}

    Monitoring(UnaryCalls calls) {
        this.calls = calls;
    }

    /// {@return the health, load and lag of each node}
    public Answers<NodeDetails> nodes() {
        return askAll(address ->
                calls.askOnce(
                        AdminGrpc.getGetNodeDetailsMethod(),
                        GetNodeDetailsRequest.getDefaultInstance(),
                        address,
                        TIMEOUT));
    }

    /// {@return the keys that open transactions have locked, by the node that coordinates them}
    public Answers<List<LockedKey>> locks() {
        return askAll(address ->
                calls.askOnce(
                                AdminGrpc.getListLocksMethod(),
                                ListLocksRequest.getDefaultInstance(),
                                address,
                                TIMEOUT)
                        .thenApply(ListLocksResponse::getLocksList));
    }

    /// {@return the subscriptions that each node serves}
    public Answers<List<Subscriber>> subscribers() {
        return askAll(address -> subscribers(address, 0, new ArrayList<>()));
    }

    private CompletableFuture<List<Subscriber>> subscribers(
            String address, long token, List<Subscriber> all) {
        return calls.askOnce(
                        AdminGrpc.getListSubscribersMethod(),
                        ListSubscribersRequest.newBuilder().setPageToken(token).build(),
                        address,
                        TIMEOUT)
                .thenCompose(page -> {
                    all.addAll(page.getSubscribersList());
                    return page.getNextPageToken() == 0
                            ? CompletableFuture.completedFuture(all)
                            : subscribers(address, page.getNextPageToken(), all);
                });
    }

    /// {@return the audit records of each node, oldest first}
    ///
    /// @param request selects the records; its limit applies to each node
    public Answers<List<AuditRecord>> auditRecords(ListAuditRecordsRequest request) {
        return askAll(address ->
                calls.askOnce(AdminGrpc.getListAuditRecordsMethod(), request, address, SLOW_TIMEOUT)
                        .thenApply(ListAuditRecordsResponse::getRecordsList));
    }

    /// {@return each node's material for a bug report, as texts by file name}
    public Answers<Map<String, String>> diagnostics() {
        return askAll(address ->
                calls.askOnce(
                                AdminGrpc.getGetDiagnosticsMethod(),
                                GetDiagnosticsRequest.getDefaultInstance(),
                                address,
                                SLOW_TIMEOUT)
                        .thenApply(GetDiagnosticsResponse::getFilesMap));
    }

    private <T> Answers<T> askAll(Function<String, CompletableFuture<T>> question) {
        SortedMap<String, CompletableFuture<T>> asked = new TreeMap<>();
        RidgelineClient.await(calls.memberAddresses())
                .forEach((node, address) -> asked.put(node, question.apply(address)));
        Answers<T> answers = new Answers<>(new TreeMap<>(), new TreeMap<>());
        asked.forEach((node, answer) -> {
            try {
                answers.byNode().put(node, RidgelineClient.await(answer));
            } catch (RidgelineException e) {
                answers.failures().put(node, String.valueOf(e.getMessage()));
                if (answers.failures().size() == asked.size()) {
                    throw e;
                }
            }
        });
        return answers;
    }
}
