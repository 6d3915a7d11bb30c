package io.ridgeline.client.projection;

import io.ridgeline.api.forms.ReservedNames;
import io.ridgeline.client.GroupStatus;
import io.ridgeline.client.RidgelineClient;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// One version of a projection, as the cluster sees it. Its group is named `NAME.vVERSION`, and has
/// the label `projection` with the name.
public final class ProjectionVersion {
    static final String LABEL = ReservedNames.PROJECTION_LABEL;

    /// The values of the label with which a retirement asks a running instance to drop the tables,
    /// and with which that answers.
    static final String REQUESTED = "requested";

    static final String DROPPED = "dropped";

    /// The label of a version whose tables differ from rebuilt ones.
    static final String NEEDS_REBUILD = "projection.needs-rebuild";

    private static final String REFUSED = "refused";
    private static final String RETIREMENT = "projection.retirement";
    private static final String REFUSAL = "projection.refusal";

    /// Every status of the group carries its labels.
    private static final int REFUSAL_CHARACTERS_MAX = 1_000;

    private static final Pattern GROUP = Pattern.compile("(.+)\\.v([1-9][0-9]{0,8})");

    private final String name;
    private final int version;
    private final GroupStatus group;

    private ProjectionVersion(String name, int version, GroupStatus group) {
        this.name = name;
        this.version = version;
        this.group = group;
    }

    /// {@return the projection version that a group belongs to; empty for another kind of group}
    public static Optional<ProjectionVersion> of(GroupStatus group) {
        Matcher parts = GROUP.matcher(group.name());
        return parts.matches() && parts.group(1).equals(group.labels().get(LABEL))
                ? Optional.of(
                        new ProjectionVersion(
                                parts.group(1), Integer.parseInt(parts.group(2)), group))
                : Optional.empty();
    }

    static String groupOf(String name, int version) {
        return name + ".v" + version;
    }

    static String describe(String name, int version) {
        return "version " + version + " of projection " + name;
    }

    /// {@return the name of the projection}
    public String name() {
        return name;
    }

    /// {@return the version, from 1}
    public int version() {
        return version;
    }

    /// {@return the status of this version's consumer group, with the lag and the time to catch up}
    public GroupStatus group() {
        return group;
    }

    /// {@return whether any instance of this version is a member of its consumer group} An instance
    /// that waits for its database is not a member.
    public boolean isRunning() {
        return group.memberCount() > 0;
    }

    /// {@return whether its tables may differ from those of a rebuild, after a skip or a forced
    /// trim} Its instances have the reason in their [warnings][ProjectionStatus#warnings].
    public boolean needsRebuild() {
        return group.labels().containsKey(NEEDS_REBUILD);
    }

    boolean awaitsDrop() {
        return hasReached(REQUESTED);
    }

    boolean isDropped() {
        return hasReached(DROPPED);
    }

    /// {@return the reason for which an instance has refused to drop the tables}
    Optional<String> refusal() {
        return Optional.ofNullable(group.labels().get(REFUSAL))
                .filter(reason -> hasReached(REFUSED));
    }

    /// Any reader can set a label, but only an operator can pause a group.
    private boolean hasReached(String step) {
        return step.equals(group.labels().get(RETIREMENT))
                && group.state() == GroupStatus.State.PAUSED
                && !isRunning();
    }

    /// @param step of the retirement; empty for none
    void mark(RidgelineClient client, String step) {
        setLabels(client, step.isEmpty() ? Map.of() : Map.of(RETIREMENT, step));
    }

    private void setLabels(RidgelineClient client, Map<String, String> ofRetirement) {
        Map<String, String> labels = new HashMap<>(group.labels());
        labels.keySet().removeAll(Set.of(RETIREMENT, REFUSAL));
        labels.putAll(ofRetirement);
        client.groups().setLabels(group.name(), labels);
    }

    void markRefused(RidgelineClient client, String reason) {
        String brief =
                reason.codePointCount(0, reason.length()) <= REFUSAL_CHARACTERS_MAX
                        ? reason
                        : reason.substring(0, reason.offsetByCodePoints(0, REFUSAL_CHARACTERS_MAX))
                                + "...; the application's log has the whole list";
        setLabels(client, Map.of(RETIREMENT, REFUSED, REFUSAL, brief));
    }

    @Override
    public String toString() {
        return describe(name, version);
    }
}
