package io.ridgeline.kurrentdb.write;

import io.grpc.Deadline;
import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.api.v1.ListRetentionRulesRequest;
import io.ridgeline.api.v1.ListRetentionRulesResponse;
import io.ridgeline.api.v1.RemoveRetentionRuleRequest;
import io.ridgeline.api.v1.RetentionGrpc;
import io.ridgeline.api.v1.RetentionRule;
import io.ridgeline.api.v1.RetentionRuleStatus;
import io.ridgeline.api.v1.SetRetentionRuleRequest;
import io.ridgeline.kurrentdb.call.LocalStore;
import io.ridgeline.kurrentdb.event.StreamName;
import io.ridgeline.runtime.refusal.RefusedException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Turns the `$maxAge` and `$maxCount` of a stream into a rule of retention.
final class StreamRetention {
    private StreamRetention() {}

    /// {@return the step that makes the rules agree with new metadata; null if they do} A stream
    /// whose prefix has a rule with the same limits needs none of its own.
    ///
    /// @param deadline of the client; null for none
    /// @throws RefusedException if the step would be refused
    static @Nullable Runnable plan(
            LocalStore store,
            StreamName stream,
            StreamMetadata.Settings settings,
            @Nullable Deadline deadline) {
        ListRetentionRulesResponse found =
                store.retried(
                        RetentionGrpc.getListRetentionRulesMethod(),
                        ListRetentionRulesRequest.newBuilder().setStream(stream.name()).build(),
                        deadline);
        List<RetentionRule> rules =
                found.getRulesList().stream().map(RetentionRuleStatus::getRule).toList();
        RetentionRule present =
                rules.isEmpty() ? RetentionRule.getDefaultInstance() : rules.getLast();
        if (settings.maxAgeSeconds() == 0 && settings.maxCount() == 0) {
            RemoveRetentionRuleRequest remove =
                    RemoveRetentionRuleRequest.newBuilder()
                            .setPrefix(stream.name())
                            .setWholeName(true)
                            .build();
            return present.getFromMetadata()
                    ? () ->
                            store.retried(
                                    RetentionGrpc.getRemoveRetentionRuleMethod(), remove, deadline)
                    : null;
        } else if (present.getMaxAgeSeconds() == settings.maxAgeSeconds()
                && present.getMaxCount() == settings.maxCount()) {
            return null;
        } else if (present.getWholeName() && !present.getFromMetadata()) {
            throw RefusedException.of(
                    ErrorCode.COMMAND_REFUSED,
                    "stream \"%s\" has a rule of retention with other limits; see 'ridgeline retention list'"
                            .formatted(stream.name()));
        } else if (!present.getWholeName() && found.getFree() == 0) {
            throw RefusedException.of(
                    ErrorCode.COMMAND_REFUSED,
                    "the cluster has no room for another rule of retention; give the prefix of such streams one with the same limits, with 'ridgeline retention set'");
        }
        SetRetentionRuleRequest set =
                SetRetentionRuleRequest.newBuilder()
                        .setRule(
                                RetentionRule.newBuilder()
                                        .setPrefix(stream.name())
                                        .setWholeName(true)
                                        .setFromMetadata(true)
                                        .setMaxAgeSeconds(settings.maxAgeSeconds())
                                        .setMaxCount(settings.maxCount()))
                        .build();
        return () -> store.retried(RetentionGrpc.getSetRetentionRuleMethod(), set, deadline);
    }
}
