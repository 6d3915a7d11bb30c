package io.ridgeline.runtime.retention;

import com.google.protobuf.ByteString;
import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.engine.request.AppendCondition;
import io.ridgeline.engine.request.AppendResult;
import io.ridgeline.engine.request.MetadataStreams;
import io.ridgeline.engine.retention.MetadataEdit;
import io.ridgeline.engine.retention.MetadataLimits;
import io.ridgeline.engine.retention.RetentionLimits;
import io.ridgeline.engine.retention.StreamLimits;
import io.ridgeline.runtime.access.CallAccess;
import io.ridgeline.runtime.append.AppendRefusals;
import io.ridgeline.runtime.append.InternalAppend;
import io.ridgeline.runtime.append.message.ParsedAppend;
import io.ridgeline.runtime.context.NodeContext;
import io.ridgeline.runtime.read.InternalStreamReader;
import io.ridgeline.runtime.read.ReadSnapshot;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.NewEvent;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Tag;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.event.Trim;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Carries out one `SetStreamMetadata`, for any front. It is the only way in which metadata can
/// delete more than before (K2). Blocks, and throws [RefusedException].
final class MetadataWriter {
    private final NodeContext context;
    private final RuleStore rules;
    private final ReadSnapshot snapshot;
    private final CallAccess caller;
    private final Transaction transaction;
    private final List<AppendCondition> conditions;
    private final StreamKey stream;
    private final List<NewEvent> events = new ArrayList<>();
    private @Nullable RuleSet storedRules;

    /// @param append valid, and permitted for the caller as a plain append
    MetadataWriter(
            NodeContext context,
            RuleStore rules,
            ReadSnapshot snapshot,
            CallAccess caller,
            ParsedAppend append) {
        this.context = context;
        this.rules = rules;
        this.snapshot = snapshot;
        this.caller = caller;
        transaction = Objects.requireNonNull(append.transaction());
        conditions = append.conditions();
        String name = transaction.streams().getFirst().stream();
        if (transaction.streams().size() > 1 || !MetadataStreams.isMetadata(name)) {
            throw RefusedException.invalid(
                    "append.events",
                    "must all belong to the metadata of one stream, such as \"$$order-1\"");
        }
        stream = new StreamKey(transaction.partitionKey(), MetadataStreams.subjectOf(name));
        for (Events event = transaction.events(); event.next(); ) {
            events.add(event.withTags(event.tags()));
        }
    }

    /// @param changesOnly whether values that equal the previous ones keep their effect
    AppendResult.Appended write(boolean changesOnly) {
        MetadataSettings wanted =
                events.stream()
                        .map(event ->
                                MetadataSettings.parse(
                                        ByteString.copyFrom(event.data().duplicate())))
                        .toList()
                        .getLast();
        InternalStreamReader metadata = snapshot.of(MetadataHistory.streamOf(stream));
        // A repeat is decided like its first attempt, and must equal the stored event.
        Optional<Events> stored = metadata.find(events.getLast().id());
        long end = metadata.nextVersion();
        MetadataHistory history =
                new MetadataHistory(
                        metadata,
                        stored.map(event -> event.version() - events.size() + 1).orElse(end));
        MetadataHistory.Version previous =
                changesOnly
                        ? history.newestFirst()
                                .findFirst()
                                .orElse(
                                        new MetadataHistory.Version(
                                                -1, MetadataSettings.NONE, List.of()))
                        : null;
        boolean trims = needsTrim(wanted.truncateBefore(), previous);
        boolean isSuperseded = stored.filter(event -> event.version() < end - 1).isPresent();
        RetentionLimits limits =
                isSuperseded ? null : limitsToEnforce(wanted.limits(), previous, history);
        if (limits != null && stored.filter(event -> !enforcesByTag(event)).isPresent()) {
            requireInForce(limits, new MetadataHistory(metadata, end));
            limits = null;
        }
        List<Tag> marks = new ArrayList<>();
        if (limits != null) {
            rules.create();
            marks.addAll(LimitTags.of(limits));
        }
        if (trims) {
            marks.add(LimitTags.TRUNCATES);
        }
        AppendResult.Appended appended =
                submit(
                        marked(
                                stored.filter(Events::hasContent)
                                        .map(MetadataWriter::marksOf)
                                        .orElse(marks)),
                        conditions);
        try {
            if (limits != null) {
                rules.update(set -> set.withoutRuleFromMetadata(stream));
            }
            if (trims) {
                submit(
                        new Trim(stream, wanted.truncateBefore() - 1, 0)
                                .toTransaction(
                                        UnheldTrims.mayHaveGroups(snapshot)
                                                ? Trim.Kind.HELD
                                                : Trim.Kind.PLAIN,
                                        UUID.randomUUID(),
                                        context.time().clock().ownWallMicros()),
                        List.of());
            }
        } catch (RefusedException e) {
            throw RefusedException.of(
                    ErrorCode.INDETERMINATE,
                    "the metadata is stored, but may not be in force; repeat the request: "
                            + e.getMessage());
        }
        return appended;
    }

    /// @param previous null if every value counts
    private boolean needsTrim(long truncateBefore, MetadataHistory.@Nullable Version previous) {
        boolean isCopied =
                previous != null
                        && previous.settings().truncateBefore() == truncateBefore
                        && !previous.tags().contains(LimitTags.TRUNCATES);
        InternalStreamReader subject = snapshot.of(stream);
        if (isCopied || truncateBefore <= subject.firstVersion()) {
            return false;
        }
        if (truncateBefore > subject.nextVersion()) {
            throw RefusedException.invalid(
                    "$tb",
                    "is %d, but the next revision of stream \"%s\" is %d; Ridgeline truncates only events that exist, so append them first, or delete the stream"
                            .formatted(truncateBefore, stream.stream(), subject.nextVersion()));
        }
        caller.requireTrimmer();
        return true;
    }

    /// {@return the limits to put into force; null if a plain append will do}
    private @Nullable RetentionLimits limitsToEnforce(
            RetentionLimits declared,
            MetadataHistory.@Nullable Version previous,
            MetadataHistory history) {
        RetentionLimits before = previous == null ? null : previous.settings().limits();
        // Such an edit must work while the partition of the rules is down.
        if (declared.equals(before) && (declared.keepsAll() || !caller.mayTrim())) {
            return null;
        }
        MetadataEdit edit =
                new MetadataEdit(
                        before,
                        declared,
                        inForce(history),
                        storedRules().forEngine().of(stream.stream()));
        if (edit.contradictsRule()) {
            throw RefusedException.of(
                    ErrorCode.COMMAND_REFUSED,
                    "stream \"%s\" has a rule of retention with other limits; see 'ridgeline retention list'"
                            .formatted(stream.stream()));
        }
        if (!edit.needsEnforcing(caller.mayTrim())) {
            return null;
        }
        caller.requireTrimmer();
        return edit.wanted();
    }

    private @Nullable StreamLimits inForce(MetadataHistory history) {
        return MetadataLimits.inForce(
                history.limits(), storedRules().forEngine().fromMetadata().get(stream));
    }

    private RuleSet storedRules() {
        if (storedRules == null) {
            storedRules = rules.read(snapshot).rules();
        }
        return storedRules;
    }

    /// A repeat cannot add a tag to the stored event, so it must not claim to have set limits.
    private void requireInForce(RetentionLimits limits, MetadataHistory history) {
        RetentionLimits ofRule = storedRules().forEngine().limitsOf(stream.stream());
        if (!limits.equals(StreamLimits.apply(inForce(history), ofRule))) {
            throw RefusedException.of(
                    ErrorCode.EVENT_ID_CONFLICT,
                    "this metadata was stored under the same id without enforcing its limits; send it with a new id");
        }
    }

    private static boolean enforcesByTag(Events stored) {
        return LimitTags.limitsIn(stored.tags()) != null
                && !stored.tags().contains(LimitTags.NEEDS_RULE);
    }

    private static List<Tag> marksOf(Events stored) {
        return stored.tags().stream().filter(tag -> tag.key().equals(LimitTags.KEY)).toList();
    }

    private Transaction marked(List<Tag> marks) {
        List<NewEvent> all = new ArrayList<>();
        for (Events event = transaction.events(); event.next(); ) {
            List<Tag> added = event.place() == events.size() - 1 ? marks : List.of();
            all.add(
                    event.withTags(
                            Stream.concat(event.tags().stream(), added.stream())
                                    .sorted()
                                    .toList()));
        }
        return Transaction.of(stream.partitionKey(), all);
    }

    private AppendResult.Appended submit(Transaction write, List<AppendCondition> required) {
        AppendResult result =
                InternalAppend.submit(
                                context.partitions().ofKey(stream.partitionKey()), write, required)
                        .join();
        if (result instanceof AppendResult.Appended appended) {
            return appended;
        }
        throw new RefusedException(AppendRefusals.of(result, context.addresses()));
    }
}
