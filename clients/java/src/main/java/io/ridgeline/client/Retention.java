package io.ridgeline.client;

import com.google.protobuf.ByteString;
import io.grpc.MethodDescriptor;
import io.ridgeline.api.forms.Ids;
import io.ridgeline.api.forms.ReservedNames;
import io.ridgeline.api.v1.AppendRequest;
import io.ridgeline.api.v1.ListRetentionRulesRequest;
import io.ridgeline.api.v1.ListRetentionRulesResponse;
import io.ridgeline.api.v1.RemoveRetentionRuleRequest;
import io.ridgeline.api.v1.ResumeRetentionRequest;
import io.ridgeline.api.v1.RetentionGrpc;
import io.ridgeline.api.v1.SetRetentionRuleRequest;
import io.ridgeline.api.v1.SetStreamMetadataRequest;
import io.ridgeline.client.internal.NodeSelector;
import io.ridgeline.client.internal.Nodes;
import io.ridgeline.client.internal.UnaryCalls;
import io.ridgeline.client.internal.Utf8;
import java.util.List;
import java.util.UUID;

/// Manages the retention rules, by which the cluster [trims][Trim] old events in the background.
/// Thread-safe.
///
/// All methods block, are safe to repeat, and throw [RidgelineException]. Changes and their dry
/// runs need the role `trimmer`.
public final class Retention {
    private final UnaryCalls calls;
    private final Nodes nodes;

    Retention(UnaryCalls calls, Nodes nodes) {
        this.calls = calls;
        this.nodes = nodes;
    }

    /// {@return the rules to which the user has access, sorted by prefix}
    public List<RetentionRule> list() {
        return list("");
    }

    /// {@return the rules that cover a stream, sorted by prefix} They include rules that also cover
    /// streams to which the user has no access. The stream follows the last rule that is not [from
    /// metadata][RetentionRule#isFromMetadata].
    ///
    /// @param stream a name to which the user has access; empty for the result of [#list()]
    public List<RetentionRule> list(String stream) {
        return state(stream).getRulesList().stream()
                .map(each -> new RetentionRule(each.getRule()))
                .toList();
    }

    private ListRetentionRulesResponse state(String stream) {
        return RidgelineException.await(
                calls.askAny(
                        RetentionGrpc.getListRetentionRulesMethod(),
                        ListRetentionRulesRequest.newBuilder()
                                .setStream(Utf8.checked(stream))
                                .build()));
    }

    /// {@return human-readable reasons why retention is paused or distrusts the clock; empty if it
    /// runs} They remain until [#resume] is called.
    public List<String> doubts() {
        return List.copyOf(state("").getDoubtsList());
    }

    /// Resumes retention after a restore, a last-resort recovery, damage or a jump of the clock.
    /// This confirms that the rules, the stream metadata, the consumer groups and the time are
    /// correct as they are. Needs access to all streams.
    ///
    /// @return the [reasons for the pause][#doubts] that this call has cleared
    public List<String> resume() {
        return List.copyOf(
                command(
                                RetentionGrpc.getResumeRetentionMethod(),
                                ResumeRetentionRequest.getDefaultInstance())
                        .getDoubtsList());
    }

    /// Replaces the metadata of a stream, and puts its `$maxAge` in seconds, `$maxCount` and `$tb`
    /// into force. A plain append to `$$NAME` can only loosen these limits. The role `writer`
    /// suffices, unless the new limits can delete more than the old ones.
    ///
    /// @param stream the name of the stream, without `$$`
    /// @param partitionKey the partition key of the stream; empty if it is the stream's name
    /// @param json the metadata, as a JSON object
    /// @param expect the condition on the version of the metadata
    /// @return the new version of the metadata
    /// @throws VersionConflictException if the condition does not hold
    public long setMetadata(String stream, String partitionKey, String json, Expect expect) {
        String name = ReservedNames.METADATA_PREFIX + Utf8.checked(stream);
        AppendRequest.Builder append =
                AppendRequest.newBuilder().setPartitionKey(Utf8.checked(partitionKey));
        append.addEventsBuilder()
                .setId(Ids.encode(UUID.randomUUID()))
                .setStream(name)
                .setType(ReservedNames.METADATA_TYPE)
                .setData(ByteString.copyFromUtf8(Utf8.checked(json)));
        if (!(expect instanceof Expect.Any)) {
            append.addConditionsBuilder().setStream(Append.condition(name, expect));
        }
        return command(
                        RetentionGrpc.getSetStreamMetadataMethod(),
                        SetStreamMetadataRequest.newBuilder().setAppend(append).build())
                .getStreams(0)
                .getLastVersion();
    }

    /// Adds a retention rule, or replaces the one for the same streams. The events that it deletes
    /// cannot be brought back.
    public RetentionChange set(RetentionRule rule) {
        return set(rule, false);
    }

    /// {@return the number of events that a rule would delete at present, without setting it}
    public RetentionChange previewSet(RetentionRule rule) {
        return set(rule, true);
    }

    private RetentionChange set(RetentionRule rule, boolean dryRun) {
        return send(
                RetentionGrpc.getSetRetentionRuleMethod(),
                SetRetentionRuleRequest.newBuilder()
                        .setRule(rule.toMessage())
                        .setDryRun(dryRun)
                        .build(),
                dryRun);
    }

    /// Removes the retention rule that has the same prefix or stream name as the given rule,
    /// whatever its limits. Its streams then follow a rule with a shorter prefix, if there is one.
    public RetentionChange remove(RetentionRule like) {
        return remove(like, false);
    }

    /// {@return the number of events that a rule with a shorter prefix would delete if the given
    /// rule were [removed][#remove]} Changes nothing.
    public RetentionChange previewRemove(RetentionRule like) {
        return remove(like, true);
    }

    private RetentionChange remove(RetentionRule like, boolean dryRun) {
        return send(
                RetentionGrpc.getRemoveRetentionRuleMethod(),
                RemoveRetentionRuleRequest.newBuilder()
                        .setPrefix(like.prefix())
                        .setWholeName(like.isWholeName())
                        .setDryRun(dryRun)
                        .build(),
                dryRun);
    }

    private <Q> RetentionChange send(
            MethodDescriptor<Q, io.ridgeline.api.v1.RetentionChange> method,
            Q request,
            boolean dryRun) {
        return new RetentionChange(
                dryRun
                        ? RidgelineException.await(calls.askAny(method, request))
                        : command(method, request));
    }

    private <Q, R> R command(MethodDescriptor<Q, R> method, Q request) {
        return RidgelineException.await(
                calls.command(method, request, NodeSelector.any(nodes)),
                RidgelineException.COMMAND_INTERRUPTED);
    }
}
