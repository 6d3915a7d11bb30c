package io.ridgeline.it.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.admin.Admin;
import io.ridgeline.api.v1.GetNodeDetailsRequest;
import io.ridgeline.api.v1.HealthFinding;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.RidgelineException;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/// Waits for the findings that `ridgeline status` and `ridgeline health` show.
public final class Findings {
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    private Findings() {}

    /// Waits until there is a finding.
    ///
    /// @param node empty for a finding about a whole partition
    public static void await(RidgelineClient client, String code, String node) {
        polling()
                .untilAsserted(() ->
                        assertThat(Admin.of(client).health().findings())
                                .anyMatch(finding ->
                                        finding.code().equals(code)
                                                && finding.node().equals(node)));
    }

    /// Waits until a node reports that its host is sick.
    ///
    /// @param evidence a part of the message
    public static void awaitSick(Node node, String evidence) {
        polling()
                .untilAsserted(() ->
                        assertThat(diagnoses(node))
                                .anyMatch(message -> message.contains(evidence)));
    }

    /// {@return the messages of a node's findings `HOST_SICK`}
    public static List<String> diagnoses(Node node) {
        return node
                .admin()
                .getNodeDetails(GetNodeDetailsRequest.getDefaultInstance())
                .getFindingsList()
                .stream()
                .filter(finding -> finding.getCode().equals("HOST_SICK"))
                .map(HealthFinding::getMessage)
                .toList();
    }

    /// Waits until all replicas are intact and up to date. Only the marks of recoveries remain.
    public static void awaitHealthy(RidgelineClient client) {
        polling()
                .untilAsserted(() ->
                        assertThat(Admin.of(client).health().findings())
                                .allMatch(finding -> finding.code().equals("RECOVERED")));
    }

    private static ConditionFactory polling() {
        return Awaitility.await()
                .atMost(PATIENCE)
                .pollInterval(Duration.ofMillis(200))
                .ignoreExceptionsInstanceOf(RidgelineException.class);
    }
}
