package io.ridgeline.runtime.retention;

import io.grpc.Channel;
import io.grpc.Deadline;
import io.ridgeline.api.v1.ListRetentionRulesRequest;
import io.ridgeline.api.v1.ListRetentionRulesResponse;
import io.ridgeline.api.v1.RemoveRetentionRuleRequest;
import io.ridgeline.api.v1.RetentionChange;
import io.ridgeline.api.v1.RetentionRule;
import io.ridgeline.api.v1.RetentionRuleStatus;
import io.ridgeline.api.v1.SetRetentionRuleRequest;
import io.ridgeline.runtime.access.CallAccess;
import io.ridgeline.runtime.call.BlockingCalls;
import io.ridgeline.runtime.call.CallDeadlines;
import io.ridgeline.runtime.call.UnaryResponses;
import io.ridgeline.runtime.config.RidgelineConfig;
import io.ridgeline.runtime.context.NodeContext;
import io.ridgeline.runtime.read.InternalStreamReader;
import io.ridgeline.runtime.read.ReadService;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.refusal.RefusedException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/// The entry point for retention: it answers the commands, and has the rules enforced (decision
/// 52). Thread-safe; no method blocks.
public final class RetentionService {
    private static final Logger LOG = Logger.getLogger(RetentionService.class);

    private static final Duration PREVIEW_TIME_MAX = Duration.ofSeconds(5);

    private final NodeContext context;
    private final ReadService reads;
    private final RidgelineConfig.Retention config;
    private final LocalEvents events;
    private final RuleStore store;
    private final Enforcer enforcer;
    private final BlockingCalls calls = new BlockingCalls("retention commands", 64);

    /// The reason why the last round has failed, and the time of the first failure in a row.
    private volatile @Nullable Wait failure;

    /// Something that holds up a rule.
    ///
    /// @param cause the name of a group, or the message of an error
    public record Wait(String cause, long sinceNanos) {}

    /// @param channel to this node's own API, for the node itself. It is first used once there are
    ///   rules
    public RetentionService(
            NodeContext context,
            ReadService reads,
            RidgelineConfig.Retention config,
            Supplier<Channel> channel) {
        this.context = context;
        this.reads = reads;
        this.config = config;
        events = new LocalEvents(channel);
        store = new RuleStore(context, events);
        enforcer = new Enforcer(events, store, config.trimsPerSecond());
    }

    /// Starts to enforce the rules whenever this node coordinates their stream.
    public void start() {
        if (config.trimsPerSecond() > 0) {
            context.threads()
                    .timer("retention")
                    .repeat(config.interval(), config.interval(), this::enforce);
        }
    }

    private void enforce() {
        try {
            boolean hasMore = true;
            while (hasMore && isInCharge()) {
                hasMore = enforcer.round();
            }
            if (hasMore) {
                enforcer.standBy();
            }
            failure = null;
        } catch (RuntimeException e) {
            Wait before = failure;
            Refusal refusal = UnaryResponses.refusal(e);
            if (before == null && !context.isStopping()) {
                LOG.infof("retention will continue later: %s", refusal.message());
            }
            failure =
                    new Wait(
                            refusal.code().name(),
                            before == null ? System.nanoTime() : before.sinceNanos());
        }
    }

    /// A cluster that has never had a rule pays only for a local lookup.
    private boolean isInCharge() {
        return !context.isStopping()
                && context.hasPartitions()
                && context.self().equals(store.partition().coordinator())
                && store.partition().published().readable()
                && InternalStreamReader.local(reads, RuleStore.KEY).nextVersion() > 0;
    }

    /// {@return the groups that rules wait for} Only the node that enforces the rules has any.
    public Collection<Wait> waitsForGroups() {
        return enforcer.waits();
    }

    /// {@return the code of the error that keeps this node from enforcing the rules}
    public Optional<Wait> failure() {
        return Optional.ofNullable(failure);
    }

    /// {@return the number of trims that this node has issued}
    public long trims() {
        return enforcer.trims();
    }

    /// Answers `SetRetentionRule`.
    public CompletableFuture<RetentionChange> set(
            SetRetentionRuleRequest request, CallAccess caller) {
        RetentionRule rule = request.getRule();
        if (!request.hasRule()) {
            throw RefusedException.invalid("rule", "is missing");
        }
        RuleSet.requireValid(rule);
        requireAccess(rule, caller);
        Deadline previewEnd = request.getDryRun() ? CallDeadlines.halfway(PREVIEW_TIME_MAX) : null;
        return calls.run(() -> {
            // Nodes of earlier releases would show the rules to readers, and cannot read in order
            // either.
            long _ = events.lastOrdinal();
            return change(rule, rules -> rules.with(rule), previewEnd, caller);
        });
    }

    /// Answers `RemoveRetentionRule`.
    public CompletableFuture<RetentionChange> remove(
            RemoveRetentionRuleRequest request, CallAccess caller) {
        RetentionRule like =
                RetentionRule.newBuilder()
                        .setPrefix(request.getPrefix())
                        .setWholeName(request.getWholeName())
                        .build();
        requireAccess(like, caller);
        Deadline previewEnd = request.getDryRun() ? CallDeadlines.halfway(PREVIEW_TIME_MAX) : null;
        return calls.run(() -> change(like, rules -> rules.without(like), previewEnd, caller));
    }

    /// A user's prefix that covers a name covers all its continuations, too.
    private static void requireAccess(RetentionRule rule, CallAccess caller) {
        caller.requireStream(rule.getPrefix());
    }

    /// @param like has the streams of the rule that is changed
    /// @param previewEnd null unless it is a dry run
    private RetentionChange change(
            RetentionRule like,
            UnaryOperator<RuleSet> change,
            @Nullable Deadline previewEnd,
            CallAccess caller) {
        RuleSet before = previewEnd != null ? store.read() : store.update(change);
        RuleSet after = change.apply(before);
        RetentionChange.Builder result =
                RetentionChange.newBuilder().setChanged(!after.hasSameRules(before));
        before.find(like).ifPresent(result::setPrevious);
        if (previewEnd != null) {
            RetentionRule limits =
                    after.find(like)
                            .or(() -> after.enclosing(like))
                            .orElse(RetentionRule.getDefaultInstance());
            result.setPreview(
                    new Preview(
                                    events,
                                    limits.toBuilder().setPrefix(like.getPrefix()).build(),
                                    after.followers(like),
                                    previewEnd)
                            .count());
            if (!caller.streamPrefixes().isEmpty()) {
                result.getPreviewBuilder().clearGroups();
            }
        }
        return result.build();
    }

    /// Answers `ListRetentionRules`.
    public CompletableFuture<ListRetentionRulesResponse> list(
            ListRetentionRulesRequest request, CallAccess caller) {
        caller.requireAnyRole("ListRetentionRules");
        String stream = request.getStream();
        if (!stream.isEmpty()) {
            caller.requireStream(stream);
        }
        Predicate<RetentionRule> isListed =
                rule ->
                        stream.isEmpty()
                                ? caller.canSee(rule.getPrefix())
                                : RuleSet.covers(rule, stream);
        return calls.run(() -> {
            List<RetentionRuleStatus> all = store.read().all();
            return ListRetentionRulesResponse.newBuilder()
                    .addAllRules(
                            all.stream().filter(each -> isListed.test(each.getRule())).toList())
                    .setFree(RuleSet.RULES_MAX - all.size())
                    .build();
        });
    }
}
