package io.ridgeline.admin;

import io.ridgeline.admin.json.JsonFields;
import io.ridgeline.api.forms.Release;
import java.util.List;
import java.util.Map;

/// The JSON form of the state of a cluster. The names of its fields are part of the public
/// interface.
public final class ClusterJson {
    private static final Release UNKNOWN_RELEASE = new Release("", "");

    private ClusterJson() {}

    /// {@return a layout and its progress}
    public static JsonFields of(LayoutStatus layout) {
        return new JsonFields()
                .put("version", layout.version())
                .put("settled", layout.settled())
                .put("preferredZone", layout.preferredZone())
                .put("nodes", layout.nodes(), ClusterJson::of)
                .put("partitions", layout.partitions(), ClusterJson::of)
                .put("remainingMoves", layout.remainingMoves(), ClusterJson::of)
                .put("remainingMillis", layout.remainingTime().toMillis());
    }

    private static JsonFields of(LayoutStatus.Node node) {
        return new JsonFields()
                .put("node", node.node())
                .put("zone", node.zone())
                .put("responds", node.responds());
    }

    private static JsonFields of(LayoutStatus.Partition partition) {
        return JsonFields.partition(partition.partition())
                .put("nodes", partition.nodes())
                .put("members", partition.members())
                .put("coordinator", partition.coordinator())
                .put("bucket", partition.bucket())
                .put("parents", partition.parents())
                .put("children", partition.children())
                .put("planned", partition.planned());
    }

    /// {@return a replica that moves}
    public static JsonFields of(LayoutStatus.Move move) {
        return JsonFields.partition(move.partition())
                .put("from", move.from())
                .put("to", move.to())
                .put("bytes", move.bytes());
    }

    /// {@return the status of a node, with the findings about the cluster}
    ///
    /// @param releases the releases of the nodes that have answered, by name
    public static JsonFields of(
            NodeStatus status,
            List<ClusterHealth.Finding> findings,
            Map<String, Release> releases) {
        return new JsonFields()
                .put("node", status.node())
                .put("version", status.version())
                .put("ready", status.ready())
                .put("partitions", status.partitions(), ClusterJson::of)
                .put(
                        "members",
                        status.members(),
                        member -> of(member, releases.getOrDefault(member.node(), UNKNOWN_RELEASE)))
                .put("cluster", status.cluster())
                .put("warnings", status.warnings())
                .put("findings", findings, ClusterJson::of)
                .putOrNull(
                        "commit", releases.getOrDefault(status.node(), UNKNOWN_RELEASE).commit());
    }

    private static JsonFields of(NodeStatus.Partition partition) {
        return JsonFields.partition(partition.partition())
                .putOrNull("coordinator", partition.coordinator())
                .put("epoch", partition.epoch())
                .put("watermark", partition.watermark())
                .put("replicas", partition.replicas())
                .put("role", partition.role())
                .put("unconfirmedEntries", partition.unconfirmedEntries())
                .put("logVersion", partition.logVersion())
                .putIfAny("children", partition.children());
    }

    private static JsonFields of(NodeStatus.Member member, Release release) {
        JsonFields json =
                new JsonFields()
                        .put("node", member.node())
                        .put("state", member.state())
                        .put("startedAt", member.startedAt().orElse(null))
                        .putOrNull("clientAddress", member.clientAddress())
                        .putOrNull("version", release.version())
                        .putOrNull("commit", release.commit());
        member.protocol().ifPresent(protocol -> json.put("protocol", of(protocol)));
        return json;
    }

    private static JsonFields of(NodeStatus.Protocol protocol) {
        return new JsonFields()
                .put("min", protocol.min())
                .put("max", protocol.max())
                .put("used", protocol.used());
    }

    private static JsonFields of(ClusterHealth.Finding finding) {
        return JsonFields.partition(finding.partition())
                .putOrNull("node", finding.node())
                .put("code", finding.code())
                .put("message", finding.message());
    }

    /// {@return the progress of an upgrade}
    public static JsonFields of(UpgradeStatus status) {
        return new JsonFields()
                .put("finished", status.isFinished())
                .put("newestVersion", status.newestVersion())
                .put("nodes", status.nodes(), ClusterJson::of)
                .put(
                        "partitions",
                        status.logVersions().entrySet(),
                        log -> JsonFields.partition(log.getKey()).put("logVersion", log.getValue()))
                .put("nodesTooOld", status.nodesTooOld());
    }

    private static JsonFields of(UpgradeStatus.Node node) {
        JsonFields json =
                new JsonFields()
                        .put("node", node.member().node())
                        .put("state", node.member().state())
                        .putOrNull("release", node.release());
        node.member().protocol().ifPresent(protocol -> json.put("protocol", of(protocol)));
        return json.putOrNull("obstacle", node.obstacle());
    }
}
