package io.ridgeline.runtime.retention;

import com.google.protobuf.InvalidProtocolBufferException;
import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.api.v1.ListRetentionRulesResponse;
import io.ridgeline.api.v1.RecordedEvent;
import io.ridgeline.engine.request.Expectation;
import io.ridgeline.engine.request.StreamCondition;
import io.ridgeline.runtime.access.InternalStreams;
import io.ridgeline.runtime.append.InternalAppend;
import io.ridgeline.runtime.context.NodeContext;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.spi.event.StreamKey;
import java.util.List;
import java.util.function.UnaryOperator;

/// The stream `$retention`. Each event has all rules, as a `ListRetentionRulesResponse`. All
/// methods block, and throw [RefusedException]. Thread-safe.
final class RuleStore {
    static final StreamKey KEY =
            new StreamKey(InternalStreams.RETENTION, InternalStreams.RETENTION);

    /// The type of the events, which names their format.
    private static final String TYPE = "$retention";

    /// The number of events after which the older ones are trimmed.
    private static final int HISTORY_EVENTS = 64;

    private static final int ATTEMPTS_MAX = 20;
    private static final Refusal UNKNOWN =
            Refusal.of(
                    ErrorCode.INDETERMINATE,
                    "it is unknown whether the rules were changed; repeat the request");

    private final NodeContext context;
    private final LocalEvents events;

    /// @param version that of the event; −1 without one
    private record Stored(RuleSet rules, long version) {}

    RuleStore(NodeContext context, LocalEvents events) {
        this.context = context;
        this.events = events;
    }

    Partition partition() {
        return context.partitions().ofKey(KEY.partitionKey());
    }

    /// {@return the rules, with every change that was acknowledged before}
    RuleSet read() {
        return load().rules();
    }

    private Stored load() {
        RecordedEvent last = events.last(KEY.stream()).orElse(null);
        if (last == null) {
            return new Stored(new RuleSet(List.of()), -1);
        } else if (!last.getType().equals(TYPE)) {
            throw RefusedException.of(
                    ErrorCode.UPGRADE_REQUIRED,
                    "the rules of retention have the format "
                            + last.getType()
                            + ", which this node does not know; upgrade it");
        }
        try {
            return new Stored(
                    new RuleSet(
                            ListRetentionRulesResponse.parseFrom(last.getData()).getRulesList()),
                    last.getVersion());
        } catch (InvalidProtocolBufferException e) {
            throw RefusedException.of(
                    ErrorCode.DAMAGED, "cannot read the rules of retention: " + e.getMessage());
        }
    }

    /// Changes the rules atomically.
    ///
    /// @param change may be called again, if another node changes them at the same time
    /// @return the rules before the change
    RuleSet update(UnaryOperator<RuleSet> change) {
        for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
            Stored before = load();
            RuleSet after = change.apply(before.rules());
            if (after.equals(before.rules()) || append(after, before.version())) {
                return before.rules();
            }
        }
        throw new RefusedException(Refusal.overloaded("concurrent changes of retention", 100));
    }

    private boolean append(RuleSet rules, long lastVersion) {
        if (lastVersion > 0 && lastVersion % HISTORY_EVENTS == 0) {
            InternalAppend.trim(context, partition(), KEY, lastVersion - 1, UNKNOWN);
        }
        return InternalAppend.append(
                context,
                partition(),
                new StreamCondition(
                        KEY,
                        lastVersion < 0
                                ? new Expectation.NoStream()
                                : new Expectation.ExactVersion(lastVersion)),
                TYPE,
                "application/x-protobuf",
                ListRetentionRulesResponse.newBuilder()
                        .addAllRules(rules.all())
                        .build()
                        .toByteString()
                        .asReadOnlyByteBuffer(),
                UNKNOWN);
    }
}
