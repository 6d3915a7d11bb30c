package io.ridgeline.console;

import io.ridgeline.admin.Admin;
import io.ridgeline.admin.AuditText;
import io.ridgeline.admin.Monitoring;
import io.ridgeline.admin.json.JsonFields;
import io.ridgeline.api.v1.ListAuditRecordsRequest;
import io.ridgeline.api.v1.Subscriber;
import io.ridgeline.client.RidgelineClient;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Answers the requests about the state of the cluster.
final class ClusterQueries {
    private static final int SUBSCRIBERS_MAX = 200;
    private static final int AUDIT_RECORDS_PER_NODE = 200;

    private ClusterQueries() {}

    static JsonFields nodes(RidgelineClient client) {
        var answers = Admin.of(client).monitoring().nodes();
        return result(answers, answers.byNode().values().stream());
    }

    /// {@return the members and their states, which every user may see}
    static JsonFields status(RidgelineClient client) {
        return new JsonFields()
                .put(
                        "items",
                        Admin.of(client).status().members().stream()
                                .map(each ->
                                        new JsonFields()
                                                .put("node", each.node())
                                                .put("state", each.state()))
                                .toList());
    }

    /// {@return the subscribers that are furthest behind, and the number of all}
    static JsonFields subscribers(RidgelineClient client) {
        var answers = Admin.of(client).monitoring().subscribers();
        List<Subscriber> all = answers.byNode().values().stream().flatMap(List::stream).toList();
        Comparator<Subscriber> byDelay =
                Comparator.comparingDouble(Subscriber::getStalledSeconds)
                        .thenComparingLong(each -> (long) each.getLagSeconds());
        return result(answers, all.stream().sorted(byDelay.reversed()).limit(SUBSCRIBERS_MAX))
                .put("total", all.size());
    }

    static JsonFields audit(RidgelineClient client, Parameters parameters) {
        var answers =
                Admin.of(client)
                        .monitoring()
                        .auditRecords(
                                ListAuditRecordsRequest.newBuilder()
                                        .setUser(parameters.text("user"))
                                        .setLimit(AUDIT_RECORDS_PER_NODE)
                                        .build());
        return result(
                answers,
                answers.byNode().values().stream()
                        .flatMap(List::stream)
                        .map(each ->
                                JsonFields.of(each)
                                        .put("fields", AuditText.fields(each.getRequest()))
                                        .put("isCut", AuditText.isCut(each.getRequest()))));
    }

    private static JsonFields result(Monitoring.Answers<?> answers, Stream<?> items) {
        return new JsonFields()
                .put("items", items.toList())
                .put("failures", withHints(answers.failures()));
    }

    /// The client does not know which setting its certificates come from.
    private static Map<String, String> withHints(Map<String, String> failures) {
        Map<String, String> hinted = new TreeMap<>(failures);
        hinted.replaceAll((_, reason) ->
                reason.contains("not from an authority")
                        ? reason + "; set ridgeline.console.ca to the file with that authority"
                        : reason);
        return hinted;
    }
}
