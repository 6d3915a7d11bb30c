package io.ridgeline.runtime.retention;

import io.ridgeline.engine.request.AppendResult;
import io.ridgeline.engine.retention.GroupHold;
import io.ridgeline.engine.retention.ReleasePlan;
import io.ridgeline.runtime.append.InternalAppend;
import io.ridgeline.runtime.context.NodeContext;
import io.ridgeline.runtime.group.GroupService;
import io.ridgeline.runtime.group.feed.GroupSelection;
import io.ridgeline.runtime.read.AdapterSnapshots;
import io.ridgeline.runtime.read.HeldEvents;
import io.ridgeline.runtime.read.InternalStreamReader;
import io.ridgeline.runtime.read.ReadService;
import io.ridgeline.runtime.read.ReadSnapshot;
import io.ridgeline.runtime.read.log.ConfirmedLog;
import io.ridgeline.runtime.read.position.StreamVersionLookup;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.event.Trim;
import io.ridgeline.spi.storage.Entry;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;

/// Plans and writes the releases for some trims of one log. Blocks, and throws [RefusedException]
/// if the groups have no leader.
final class ReleaseBatch {
    private final NodeContext context;
    private final ReadService reads;
    private final GroupService groups;
    private final Map<String, GroupSelection> selections = new HashMap<>();
    private final Set<String> holders = new HashSet<>();
    private long oldestHeld = Long.MAX_VALUE;

    /// @param oldestHeld the sequence of the first trim that still holds events; `Long.MAX_VALUE`
    ///   if none does
    /// @param holders groups that need those events
    record Result(long oldestHeld, Set<String> holders) {}

    /// The trims of one stream that hold events in the log.
    ///
    /// @param sequence that of the oldest one
    /// @param freedEnd the version below which this log holds no events
    /// @param forcedEnd the version below which the trims are forced
    private record Pending(StreamKey stream, long sequence, long freedEnd, long forcedEnd) {
        Pending plus(Pending other) {
            return new Pending(
                    stream,
                    Math.min(sequence, other.sequence),
                    freedEnd,
                    Math.max(forcedEnd, other.forcedEnd));
        }
    }

    ReleaseBatch(NodeContext context, ReadService reads, GroupService groups) {
        this.context = context;
        this.reads = reads;
        this.groups = groups;
    }

    /// @param candidates entries of the log, of which only the trims count
    Result release(ConfirmedLog log, List<Entry> candidates) {
        Collection<Pending> pending = pendingAmong(log, candidates);
        if (!pending.isEmpty()) {
            ReadSnapshot snapshot = new ReadSnapshot(reads);
            // The groups are loaded afterwards, so they include all that are older than the trims.
            pending.forEach(each -> snapshot.of(each.stream));
            SortedMap<String, GroupHold> holds = GroupHolds.load(groups);
            Map<Pending, ReleasePlan> plans = new LinkedHashMap<>();
            for (Pending each : pending) {
                try {
                    plans.put(each, plan(each, snapshot.of(each.stream), holds.values()));
                } catch (RefusedException _) {
                    // One damaged stream must not keep the space of the others.
                    keep(each);
                }
            }
            write(plans, holds);
        }
        return new Result(oldestHeld, holders);
    }

    private static Collection<Pending> pendingAmong(ConfirmedLog log, List<Entry> candidates) {
        Map<StreamKey, Long> freedEnds = new HashMap<>();
        Map<StreamKey, Pending> pending = new LinkedHashMap<>();
        for (Entry entry : candidates) {
            Transaction trim = entry.transaction();
            if (!trim.isTrim() || Trim.kindOf(trim) == Trim.Kind.PLAIN) {
                continue;
            }
            StreamKey stream = Trim.of(trim).stream();
            long first = Trim.firstVersion(trim);
            long freedEnd = freedEnds.computeIfAbsent(stream, log::freedEnd);
            if (freedEnd < first && freedEnd < new StreamVersionLookup(log, stream).nextVersion()) {
                long forcedEnd = Trim.kindOf(trim) == Trim.Kind.FORCED ? first : 0;
                pending.merge(
                        stream,
                        new Pending(stream, trim.firstSequence(), freedEnd, forcedEnd),
                        Pending::plus);
            }
        }
        return pending.values();
    }

    private ReleasePlan plan(
            Pending trims, InternalStreamReader stream, Collection<GroupHold> holds) {
        HeldEvents events = stream.held();
        ReleasePlan plan =
                new ReleasePlan(
                        stream.firstVersion(),
                        trims.forcedEnd,
                        holds,
                        hold -> events.firstVersionAt(hold.createdOrdinal()));
        if (!holds.isEmpty()) {
            events.scan(
                    events.freedEnd(),
                    -1,
                    (transaction, event, ordinal) ->
                            plan.add(
                                    trims.stream,
                                    event.version(),
                                    ordinal,
                                    hold ->
                                            selectionOf(hold).matches(transaction, event)
                                                    && !AdapterSnapshots.contains(event)));
        }
        return plan;
    }

    private GroupSelection selectionOf(GroupHold hold) {
        return selections.computeIfAbsent(
                hold.group(), name -> GroupSelection.decode(name, hold.selection()));
    }

    private void write(Map<Pending, ReleasePlan> plans, SortedMap<String, GroupHold> decidedOn) {
        plans.forEach((trims, plan) -> {
            String holder = plan.holder();
            if (holder != null) {
                holders.add(holder);
                keep(trims);
            }
        });
        plans.entrySet().removeIf(each -> each.getValue().freedEnd() <= each.getKey().freedEnd);
        if (plans.isEmpty()) {
            return;
        }
        // A group may have been reset in the meantime (K5).
        if (GroupHolds.load(groups).values().stream()
                .anyMatch(hold ->
                        decidedOn.containsKey(hold.group())
                                && !hold.isWithin(decidedOn.get(hold.group())))) {
            plans.keySet().forEach(this::keep);
            return;
        }
        Set<String> withGaps = new HashSet<>();
        plans.forEach((trims, plan) ->
                plan.gaps()
                        .forEach((group, version) -> {
                            if (withGaps.add(group)) {
                                GroupHolds.addGap(groups, group, trims.stream, version);
                            }
                        }));
        Map<Pending, CompletableFuture<AppendResult>> writes = new LinkedHashMap<>();
        plans.forEach((trims, plan) -> writes.put(trims, submit(trims.stream, plan.freedEnd())));
        writes.forEach((trims, result) -> {
            if (!(result.join() instanceof AppendResult.Appended)) {
                keep(trims);
            }
        });
    }

    private CompletableFuture<AppendResult> submit(StreamKey stream, long freedEnd) {
        long micros = context.time().clock().ownWallMicros();
        return InternalAppend.submit(
                context.partitions().ofKey(stream.partitionKey()),
                new Trim(stream, freedEnd - 1, 0)
                        .toTransaction(
                                Trim.Kind.RELEASE, ClusterStore.timeOrderedId(micros), micros),
                List.of());
    }

    private void keep(Pending trims) {
        oldestHeld = Math.min(oldestHeld, trims.sequence);
    }
}
