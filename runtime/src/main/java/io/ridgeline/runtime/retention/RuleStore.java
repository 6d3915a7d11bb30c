package io.ridgeline.runtime.retention;

import com.google.protobuf.InvalidProtocolBufferException;
import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.api.v1.ListRetentionRulesResponse;
import io.ridgeline.api.v1.RetentionRuleStatus;
import io.ridgeline.engine.retention.Enforcer;
import io.ridgeline.runtime.access.InternalStreams;
import io.ridgeline.runtime.context.NodeContext;
import io.ridgeline.runtime.read.InternalEvent;
import io.ridgeline.runtime.read.InternalStreamReader;
import io.ridgeline.runtime.read.ReadService;
import io.ridgeline.runtime.read.ReadSnapshot;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.register.Register;
import io.ridgeline.runtime.register.Stamp;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.spi.event.StreamKey;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The registers of retention. Each record of `$retention` has all rules, and each of
/// `$retention/progress` their ordinals, both as a `ListRetentionRulesResponse`. Thread-safe; all
/// methods block, and throw [RefusedException].
final class RuleStore {
    static final StreamKey KEY =
            new StreamKey(InternalStreams.RETENTION, InternalStreams.RETENTION);

    /// The type of the events, which names their format.
    private static final String TYPE = "$retention";

    /// The number of events after which the older ones are trimmed.
    private static final int HISTORY_EVENTS = 64;

    private static final int ATTEMPTS_MAX = 20;
    private static final String CONTENT_TYPE = "application/x-protobuf";
    private static final Refusal UNKNOWN =
            Refusal.of(
                    ErrorCode.INDETERMINATE,
                    "it is unknown whether the rules were changed; repeat the request");

    private final NodeContext context;
    private final ReadService reads;
    private final Register settings;
    private final Register progress;

    /// The last readable record of the rules.
    ///
    /// @param stamp has the losses that an operator has accepted, in all partitions
    record Stored(RuleSet rules, long nextVersion, Stamp stamp) {}

    RuleStore(NodeContext context, ReadService reads) {
        this.context = context;
        this.reads = reads;
        settings = new Register(context, KEY, CONTENT_TYPE, UNKNOWN);
        progress =
                new Register(
                        context,
                        new StreamKey(KEY.partitionKey(), InternalStreams.RETENTION_PROGRESS),
                        CONTENT_TYPE,
                        UNKNOWN);
    }

    Partition partition() {
        return settings.partition();
    }

    Stored read(ReadSnapshot snapshot) {
        return read(snapshot.of(KEY));
    }

    Stored read(InternalStreamReader reader) {
        Register.Head head = settings.head(reader);
        return new Stored(
                decode(head.last()),
                head.nextVersion(),
                head.stored().withDamage(head.isDamaged()));
    }

    private static RuleSet decode(@Nullable InternalEvent event) {
        if (event == null) {
            return new RuleSet(List.of());
        } else if (!event.type().equals(TYPE)) {
            throw RefusedException.of(
                    ErrorCode.UPGRADE_REQUIRED,
                    "the rules of retention have the format "
                            + event.type()
                            + ", which this node does not know; upgrade it");
        }
        try {
            return new RuleSet(ListRetentionRulesResponse.parseFrom(event.data()).getRulesList());
        } catch (InvalidProtocolBufferException e) {
            throw RefusedException.of(
                    ErrorCode.DAMAGED, "cannot read the rules of retention: " + e.getMessage());
        }
    }

    /// {@return the reasons why retention is paused (K6); empty if it is not} Any partition can
    /// hold metadata that loosens a limit.
    List<String> pauseReasons(Stored stored, Collection<Partition> all) {
        UUID cluster = context.partitions().clusterId();
        List<String> reasons = new ArrayList<>();
        if (!stored.stamp.cluster().equals(cluster)
                && all.stream().anyMatch(each -> each.published().origin() != null)) {
            reasons.add("retention is paused, because the cluster was restored from a backup");
        }
        if (stored.stamp.isDamaged()) {
            reasons.add("retention is paused, because the newest change of its rules may be lost");
        }
        stored.stamp.lossesIn(context.partitions(), all).stream()
                .collect(
                        Collectors.partitioningBy(
                                Stamp.Loss::isRecovery,
                                Collectors.mapping(Stamp.Loss::partition, Collectors.toList())))
                .forEach((isRecovery, partitions) -> {
                    if (!partitions.isEmpty()) {
                        reasons.add(
                                "retention is paused, because writes may be lost after %s in the partitions %s"
                                        .formatted(
                                                isRecovery ? "a last-resort recovery" : "damage",
                                                partitions));
                    }
                });
        return reasons;
    }

    /// Changes the rules atomically. A pause continues.
    ///
    /// @param change may be called again, if another node changes them at the same time
    /// @return the rules before the change
    RuleSet update(UnaryOperator<RuleSet> change) {
        return repeat(
                        before -> {
                            RuleSet after = change.apply(before.rules);
                            return after.equals(before.rules)
                                    || append(settings, before.nextVersion, after, before.stamp);
                        })
                .rules;
    }

    /// Ensures that there is a record. Without one, no node looks for events to delete.
    void create() {
        repeat(before -> before.nextVersion > 0 || append(settings, 0, before.rules, before.stamp));
    }

    /// Overwrites the record with one that accepts all losses so far. The rules begin anew, since
    /// their trims may be among those.
    ///
    /// @param micros the time that the operator confirms
    void accept(Collection<Partition> all, long micros) {
        Stamp stamp = Stamp.accepting(context.partitions().clusterId(), all, micros);
        create();
        repeat(before -> append(settings, before.nextVersion, before.rules.restarted(), stamp));
    }

    /// {@return the record with which an attempt has succeeded}
    private Stored repeat(Predicate<Stored> attempt) {
        for (int attempts = 0; attempts < ATTEMPTS_MAX; attempts++) {
            Stored before = read(new ReadSnapshot(reads));
            if (attempt.test(before)) {
                return before;
            }
        }
        throw new RefusedException(Refusal.overloaded("concurrent changes of retention", 100));
    }

    /// {@return rules with their stored progress} An older record only repeats work.
    RuleSet withProgress(RuleSet rules, ReadSnapshot snapshot) {
        return rules.withProgress(
                decode(progress.head(snapshot.of(progress.key())).last()).progress());
    }

    void saveProgress(Map<Long, Enforcer.Progress> byId) {
        ReadSnapshot snapshot = new ReadSnapshot(reads);

        RuleSet ids =
                new RuleSet(
                        byId.keySet().stream()
                                .map(id -> RetentionRuleStatus.newBuilder().setId(id).build())
                                .toList());
        append(
                progress,
                snapshot.of(progress.key()).nextVersion(),
                ids.withProgress(byId),
                Stamp.NONE);
    }

    private static boolean append(Register register, long version, RuleSet rules, Stamp stamp) {
        if (version > 0 && version % HISTORY_EVENTS == 0) {
            register.trimBefore(version - 1);
        }
        return register.append(
                version,
                TYPE,
                ListRetentionRulesResponse.newBuilder()
                        .addAllRules(rules.all())
                        .build()
                        .toByteString()
                        .asReadOnlyByteBuffer(),
                stamp);
    }
}
