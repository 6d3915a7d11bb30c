package io.ridgeline.engine.log;

import io.ridgeline.engine.Protocol;
import io.ridgeline.engine.state.Fork;
import io.ridgeline.engine.state.Origin;
import io.ridgeline.engine.state.SkippedEvents;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.PartitionLog;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// The configurations in force: the last one in the log, and the one before it until the last is
/// known to be confirmed (C10).
///
/// N, W and T are the numbers of members, of members that confirm a write, and of members that
/// allow a takeover. An entry is confirmed once W members of every configuration in force hold it.
/// If the entry comes after a configuration's successor, [fewer][Configuration#neededToConfirm] may
/// suffice, since a takeover still needs T of them. Takeovers need the promises of T members of
/// each configuration, rounds the answers of W members of each.
public final class Memberships {
    private final List<Placed> placed = new ArrayList<>();
    private SortedSet<NodeId> nodes = Collections.emptySortedSet();
    private long[] scratch = new long[8];
    private long proven;
    private boolean repeated = true;

    private record Placed(long index, Configuration configuration, long time) {}

    /// Starts without a configuration.
    public Memberships() {}

    /// Reads the configurations of a log. Each follows only a confirmed one, so that at most the
    /// last two are in force, even if the watermark is not known.
    ///
    /// @param watermark the highest index that is known to be confirmed
    public void read(PartitionLog log, long watermark, long lastIndex) {
        clear();
        Placed last = placed(log, lastIndex);
        Placed before = last == null ? null : placed(log, last.index() - 1);
        boolean isFork =
                before != null
                        && last != null
                        && last.configuration().supersedes(before.configuration());
        // A fork may follow an unconfirmed configuration (H22).
        proven = before == null || isFork ? 0 : before.index();
        repeated =
                last == null
                        || before == null
                        || last.configuration().equals(before.configuration());
        // The configuration of a recovery replaces the one before it at once (F2).
        if (before != null && last != null && last.index() > watermark && !isFork) {
            placed.add(before);
        }
        if (last != null) {
            placed.add(last);
        }
        collectNodes();
    }

    /// Removes all configurations, because those of the log cannot be read.
    public void clear() {
        placed.clear();
        collectNodes();
        proven = 0;
        repeated = true;
    }

    private static @Nullable Placed placed(PartitionLog log, long bound) {
        Optional<Entry> found = bound <= 0 ? Optional.empty() : log.configuration(bound);
        return found.map(entry ->
                        new Placed(
                                entry.index(),
                                Configuration.decode(entry.payload()),
                                Configuration.timeOf(entry.payload())))
                .orElse(null);
    }

    /// {@return the index of the configuration before the last one, which is confirmed since
    /// another one follows it; 0 if there is none}
    public long proven() {
        return proven;
    }

    /// {@return whether the last configuration equals the one before it, or is the first}
    public boolean isRepeated() {
        return repeated;
    }

    /// Removes configurations that a watermark makes obsolete.
    ///
    /// @return whether there were any
    public boolean confirm(long watermark) {
        boolean moved = false;
        while (placed.size() > 1 && placed.get(1).index() <= watermark) {
            placed.removeFirst();
            collectNodes();
            moved = true;
        }
        return moved;
    }

    /// {@return whether the log has no configuration}
    public boolean isEmpty() {
        return placed.isEmpty();
    }

    /// {@return whether the last configuration is not known to be confirmed}
    public boolean isChanging(long watermark) {
        return !placed.isEmpty() && placed.getLast().index() > watermark;
    }

    /// {@return the last configuration, confirmed or not}
    public Configuration latest() {
        return placed.getLast().configuration();
    }

    /// {@return the last configuration that is confirmed; before any is, the first one}
    public Configuration confirmed() {
        return placed.getFirst().configuration();
    }

    /// {@return the index of [#confirmed]; 0 if there is no configuration}
    public long firstIndex() {
        return placed.isEmpty() ? 0 : placed.getFirst().index();
    }

    /// {@return the index of [#latest]; 0 if there is no configuration}
    public long lastIndex() {
        return placed.isEmpty() ? 0 : placed.getLast().index();
    }

    /// {@return the time of [#latest]; 0 if it has none}
    long lastTime() {
        return placed.isEmpty() ? 0 : placed.getLast().time();
    }

    /// {@return the members of all configurations in force, sorted}
    public SortedSet<NodeId> nodes() {
        return nodes;
    }

    private void collectNodes() {
        TreeSet<NodeId> all = new TreeSet<>();
        for (Placed each : placed) {
            for (Member member : each.configuration().members()) {
                all.add(member.node());
            }
        }
        nodes = Collections.unmodifiableSortedSet(all);
    }

    /// {@return the members of all configurations in force} A node can be there with two storage
    /// ids.
    public List<Member> members() {
        return placed.stream()
                .flatMap(each -> each.configuration().members().stream())
                .distinct()
                .toList();
    }

    /// {@return the storage ids of all members of the configurations in force}
    public List<UUID> storageIds() {
        return members().stream().map(Member::storageId).distinct().toList();
    }

    /// {@return whether a configuration in force names a node with a storage id}
    public boolean names(NodeId node, UUID storageId) {
        for (Placed each : placed) {
            if (each.configuration().names(node, storageId)) {
                return true;
            }
        }
        return false;
    }

    /// {@return the highest index that enough members hold; −1 if there is none}
    ///
    /// @param durable the last index that is durable on each member
    public long confirmedIndex(Tally durable) {
        if (placed.isEmpty()) {
            return -1;
        }
        if (placed.size() == 1) {
            Configuration only = placed.getFirst().configuration();
            return reached(only, only.quorum().write(), durable);
        }
        long best = -1;
        for (Placed each : placed) {
            for (Member member : each.configuration().members()) {
                long index = durable.of(member.node(), member.storageId());
                if (index > best && isHeld(index, durable)) {
                    best = index;
                }
            }
        }
        return best;
    }

    private boolean isHeld(long index, Tally durable) {
        for (int i = 0; i < placed.size(); i++) {
            Configuration configuration = placed.get(i).configuration();
            boolean replaced = i + 1 < placed.size() && placed.get(i + 1).index() <= index;
            int needed =
                    replaced
                            ? configuration.neededToConfirm(placed.get(i + 1).configuration())
                            : configuration.quorum().write();
            if (reached(configuration, needed, durable) < index) {
                return false;
            }
        }
        return true;
    }

    /// The highest number that `needed` members of a configuration have reached.
    private long reached(Configuration configuration, int needed, Tally durable) {
        List<Member> members = configuration.members();
        int count = members.size();
        if (scratch.length < count) {
            scratch = new long[count];
        }
        for (int i = 0; i < count; i++) {
            Member member = members.get(i);
            scratch[i] = durable.of(member.node(), member.storageId());
        }
        Arrays.sort(scratch, 0, count);
        return scratch[count - needed];
    }

    /// {@return whether T members of each configuration are counted}
    public boolean holdsTakeover(Tally present) {
        for (Placed each : placed) {
            if (reached(each.configuration(), each.configuration().quorum().takeover(), present)
                    < 0) {
                return false;
            }
        }
        return !placed.isEmpty();
    }

    /// {@return whether the counted members have every confirmed entry between them, and are part
    /// of every quorum} (F5)
    public boolean holdsAllConfirmed(Tally present) {
        for (Placed each : placed) {
            Configuration configuration = each.configuration();
            int missing = configuration.members().size() - configuration.counted(present).size();
            if (configuration.logVersion() < Protocol.LOSSLESS_RECOVERY
                    || missing >= configuration.copiesPromised()) {
                return false;
            }
        }
        return !placed.isEmpty();
    }

    /// {@return whether W members of each configuration are counted}
    public boolean holdsWrite(Tally present) {
        return writeRound(present) >= 0;
    }

    /// {@return the highest round that W members of each configuration have answered}
    public long writeRound(Tally answered) {
        long round = placed.isEmpty() ? -1 : Long.MAX_VALUE;
        for (Placed each : placed) {
            Configuration configuration = each.configuration();
            round =
                    Math.min(
                            round,
                            reached(configuration, configuration.quorum().write(), answered));
        }
        return round;
    }

    /// {@return whether a takeover could succeed and confirm its first entry}
    ///
    /// That needs T members of each configuration, W members of the last one, and N − T + 1 members
    /// of a replaced one.
    ///
    /// @param present the members that answered
    public boolean holdsPoll(Tally present) {
        for (int i = 0; i < placed.size(); i++) {
            Configuration configuration = placed.get(i).configuration();
            int takeover = configuration.quorum().takeover();
            boolean replaced = i + 1 < placed.size();
            int confirming =
                    replaced
                            ? configuration.quorum().replicas() - takeover + 1
                            : configuration.quorum().write();
            if (reached(configuration, takeover, present) < 0
                    || reached(configuration, confirming, present) < 0) {
                return false;
            }
        }
        return !placed.isEmpty();
    }

    /// {@return the last-resort recoveries that this log contains, oldest first}
    public List<Fork> forks() {
        return isEmpty() ? List.of() : latest().forks();
    }

    /// {@return the events that readers do not see}
    public SkippedEvents skipped() {
        return isEmpty() ? SkippedEvents.NONE : confirmed().skipped();
    }

    /// {@return the confirmed origin; null unless the partition was restored from a backup}
    public @Nullable Origin origin() {
        return isEmpty() ? null : confirmed().origin();
    }
}
