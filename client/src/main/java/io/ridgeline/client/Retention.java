package io.ridgeline.client;

import io.grpc.MethodDescriptor;
import io.ridgeline.api.v1.ListRetentionRulesRequest;
import io.ridgeline.api.v1.RemoveRetentionRuleRequest;
import io.ridgeline.api.v1.RetentionGrpc;
import io.ridgeline.api.v1.SetRetentionRuleRequest;
import io.ridgeline.client.internal.Failure;
import io.ridgeline.client.internal.NodeSelector;
import io.ridgeline.client.internal.Nodes;
import io.ridgeline.client.internal.UnaryCalls;
import java.util.List;

/// The rules by which the cluster [trims][Trim] old events in the background. Thread-safe.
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
        return RidgelineClient.await(
                        calls.askAny(
                                RetentionGrpc.getListRetentionRulesMethod(),
                                ListRetentionRulesRequest.getDefaultInstance()))
                .getRulesList()
                .stream()
                .map(each -> new RetentionRule(each.getRule()))
                .toList();
    }

    /// Adds a rule, or replaces the one for the same streams. The events that it deletes cannot be
    /// brought back.
    public RetentionChange set(RetentionRule rule) {
        return set(rule, false);
    }

    /// {@return the events that [#set] would have deleted now} Changes nothing.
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

    /// Removes the rule for the same streams as this one. They then follow a rule with a shorter
    /// prefix, if there is one.
    public RetentionChange remove(RetentionRule like) {
        return remove(like, false);
    }

    /// {@return the events that a rule with a shorter prefix would delete after [#remove]} Changes
    /// nothing.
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
                        ? RidgelineClient.await(calls.askAny(method, request))
                        : RidgelineException.await(
                                calls.command(method, request, NodeSelector.any(nodes, false)),
                                Failure.of(
                                        ErrorCode.CANCELLED,
                                        Outcome.UNKNOWN,
                                        "interrupted while waiting")));
    }
}
