package io.ridgeline.runtime.retention;

import io.grpc.Deadline;
import io.ridgeline.api.forms.Prefixes;
import io.ridgeline.api.v1.AppendResponse;
import io.ridgeline.api.v1.ListRetentionRulesRequest;
import io.ridgeline.api.v1.ListRetentionRulesResponse;
import io.ridgeline.api.v1.RemoveRetentionRuleRequest;
import io.ridgeline.api.v1.ResumeRetentionResponse;
import io.ridgeline.api.v1.RetentionChange;
import io.ridgeline.api.v1.RetentionRule;
import io.ridgeline.api.v1.RetentionRuleStatus;
import io.ridgeline.api.v1.SetRetentionRuleRequest;
import io.ridgeline.api.v1.SetStreamMetadataRequest;
import io.ridgeline.engine.retention.RetentionClock;
import io.ridgeline.runtime.access.CallAccess;
import io.ridgeline.runtime.append.AppendService;
import io.ridgeline.runtime.append.message.AppendResponseWriter;
import io.ridgeline.runtime.append.message.ParsedAppend;
import io.ridgeline.runtime.call.BlockingCalls;
import io.ridgeline.runtime.call.CallDeadlines;
import io.ridgeline.runtime.cluster.PeerMessageType;
import io.ridgeline.runtime.config.RidgelineConfig;
import io.ridgeline.runtime.context.AgreedTime;
import io.ridgeline.runtime.context.NodeContext;
import io.ridgeline.runtime.group.GroupService;
import io.ridgeline.runtime.read.ReadService;
import io.ridgeline.runtime.read.ReadSnapshot;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.runtime.wire.PrefixParser;
import io.ridgeline.runtime.wire.ProtoOutput;
import io.ridgeline.spi.event.Ordinals;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.storage.EventStorage;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The entry point for retention: it answers the commands, and has the rules enforced (decision
/// 30). Thread-safe; no method blocks.
public final class RetentionService {
    private static final Duration PREVIEW_TIME_MAX = Duration.ofSeconds(5);

    private final NodeContext context;
    private final ReadService reads;
    private final AppendService appends;
    private final GroupService groups;
    private final RuleStore store;
    private final AgreedTime time;
    private final RetentionLoop loop;
    private final BlockingCalls limitedReads =
            new BlockingCalls("reads of streams with metadata", 256);
    private final BlockingCalls calls = new BlockingCalls("retention commands", 64);
    private final BlockingCalls metadataCalls = new BlockingCalls("changes of metadata", 64);

    /// @param storage throws [RefusedException] until the node runs
    public RetentionService(
            NodeContext context,
            ReadService reads,
            AppendService appends,
            RidgelineConfig.Retention config,
            GroupService groups,
            Supplier<EventStorage> storage) {
        this.context = context;
        this.reads = reads;
        this.appends = appends;
        this.groups = groups;
        store = new RuleStore(context, reads);
        time = new AgreedTime("retention-clock", PeerMessageType.RETENTION_CLOCK, context, storage);
        loop = new RetentionLoop(context, reads, config, groups, store, time);
    }

    /// {@return the work in the background}
    public RetentionLoop loop() {
        return loop;
    }

    /// Answers `SetStreamMetadata`.
    public CompletableFuture<AppendResponse> setMetadata(
            SetStreamMetadataRequest request, CallAccess caller) {
        ParsedAppend append = appends.parse(request.getAppend().toByteArray(), caller);
        return metadataCalls.run(() -> {
            if (!append.isKeyGiven()) {
                reads.names()
                        .require(
                                Objects.requireNonNull(append.transaction()).partitionKey(),
                                caller);
            }
            ProtoOutput out = new ProtoOutput(64);
            AppendResponseWriter.writeResponse(
                    out,
                    new MetadataWriter(context, store, new ReadSnapshot(reads), caller, append)
                            .write(request.getChangesOnly()));
            return out.toMessage().as(AppendResponse.parser());
        });
    }

    /// {@return the versions of a stream that are within the limits of its metadata}
    public CompletableFuture<ShownVersions> shownVersions(StreamKey stream, CallAccess caller) {
        caller.requireStream(stream.stream());
        return limitedReads.run(() -> new ReadLimits(reads, store, time).of(stream));
    }

    /// Answers `ResumeRetention`.
    public CompletableFuture<ResumeRetentionResponse> resume(CallAccess caller) {
        requireAccess(RetentionRule.getDefaultInstance(), caller);
        return calls.run(() -> {
            ReadSnapshot snapshot = new ReadSnapshot(reads);
            Collection<Partition> all = snapshot.allPartitions();
            RuleStore.Stored stored = store.read(snapshot);
            List<String> doubts = loop.doubtsAbout(stored);
            // The node in charge may doubt the time although this one does not.
            if (!doubts.isEmpty() || stored.nextVersion() > 0) {
                RetentionClock.Reading now = time.read(0);
                store.accept(
                        all,
                        now.equals(RetentionClock.Reading.UNKNOWN)
                                ? stored.stamp().acceptedMicros()
                                : now.wall());
            }
            return ResumeRetentionResponse.newBuilder().addAllDoubts(doubts).build();
        });
    }

    /// Answers `SetRetentionRule`.
    public CompletableFuture<RetentionChange> set(
            SetRetentionRuleRequest request, CallAccess caller) {
        RetentionRule given = request.getRule();
        if (!request.hasRule()) {
            throw RefusedException.invalid("rule", "is missing");
        }
        RuleSet.requireValid(given);
        requireAccess(given, caller);
        Deadline previewEnd = request.getDryRun() ? CallDeadlines.halfway(PREVIEW_TIME_MAX) : null;
        return calls.run(() -> {
            RetentionRule rule = withBeginning(given, caller);
            return change(
                    rule,
                    rules -> rules.requireRoomFor(rules.with(rule), caller),
                    previewEnd,
                    caller);
        });
    }

    /// Answers `RemoveRetentionRule`.
    public CompletableFuture<RetentionChange> remove(
            RemoveRetentionRuleRequest request, CallAccess caller) {
        RetentionRule given =
                RetentionRule.newBuilder()
                        .setPrefix(request.getPrefix())
                        .setWholeName(request.getWholeName())
                        .build();
        requireAccess(given, caller);
        Deadline previewEnd = request.getDryRun() ? CallDeadlines.halfway(PREVIEW_TIME_MAX) : null;
        return calls.run(() -> {
            RetentionRule like = withBeginning(given, caller);
            return change(like, rules -> rules.without(like), previewEnd, caller);
        });
    }

    /// {@return a rule with the beginning that its prefix stands for} A request that repeats the
    /// prefix of a stored rule means that rule, even with a `*`. Blocks.
    private RetentionRule withBeginning(RetentionRule given, CallAccess caller) {
        String prefix = given.getPrefix();
        if (given.getWholeName()
                || (Prefixes.of(prefix).equals(prefix) && !Prefixes.hasAnyTenant(prefix))
                || store.read(new ReadSnapshot(reads)).rules().find(given).isPresent()) {
            return given;
        }
        RetentionRule parsed =
                given.toBuilder().setPrefix(PrefixParser.parse("prefix", prefix)).build();
        requireAccess(parsed, caller);
        return parsed;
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
        RuleSet before =
                previewEnd != null
                        ? store.read(new ReadSnapshot(reads)).rules()
                        : store.update(change);
        RuleSet after = change.apply(before);
        RetentionChange.Builder result =
                RetentionChange.newBuilder().setChanged(!after.hasSameRules(before));
        before.find(like).ifPresent(result::setPrevious);
        if (previewEnd != null) {
            RetentionRule limits =
                    after.find(like)
                            .or(() -> after.enclosing(like))
                            .orElse(RetentionRule.getDefaultInstance());
            // A dry run shows the most that can go, which is after an operator has confirmed the
            // clock.
            RetentionClock.Reading now =
                    new RetentionClock.Reading(
                            Ordinals.toMicros(context.time().clock().wall()), 0, 0);
            // The limits in metadata come back into force without a rule that has overridden them.
            boolean freesMetadata =
                    before.find(like)
                                    .or(() -> before.enclosing(like))
                                    .filter(RuleSet::overridesMetadata)
                                    .isPresent()
                            && !after.find(like).filter(RuleSet::overridesMetadata).isPresent();
            result.setPreview(
                    new Preview(
                                    new ClusterStore(context, reads, groups, store, _ -> {}),
                                    after,
                                    now,
                                    previewEnd)
                            .count(
                                    like,
                                    event ->
                                            !freesMetadata
                                                    && limits.getMaxCount() == 0
                                                    && !now.isExpired(
                                                            event.commitMicros(),
                                                            limits.getMaxAgeSeconds())));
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
            ReadSnapshot snapshot = new ReadSnapshot(reads);
            RuleStore.Stored stored = store.read(snapshot);
            List<RetentionRuleStatus> all = store.withProgress(stored.rules(), snapshot).all();
            return ListRetentionRulesResponse.newBuilder()
                    .addAllRules(
                            all.stream().filter(each -> isListed.test(each.getRule())).toList())
                    .addAllDoubts(loop.doubtsAbout(stored))
                    .setFree(RuleSet.RULES_MAX - all.size())
                    .build();
        });
    }
}
