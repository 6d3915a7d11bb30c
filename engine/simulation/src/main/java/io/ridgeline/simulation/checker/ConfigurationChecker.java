package io.ridgeline.simulation.checker;

import io.ridgeline.engine.Protocol;
import io.ridgeline.engine.log.Configuration;
import io.ridgeline.engine.log.Member;
import io.ridgeline.engine.state.PartitionView;
import io.ridgeline.engine.state.Role;
import io.ridgeline.engine.state.SkippedEvent;
import io.ridgeline.spi.Incarnation;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.ProtocolVersions;
import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.storage.Entry;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/// Checks what configurations say about log versions (V2, V3) and skipped events (S1, S2).
final class ConfigurationChecker {
    private final Map<Incarnation, Integer> newestVersions = new HashMap<>();

    /// The newest version that any incarnation of a node has spoken.
    private final Map<NodeId, Integer> everSpoken = new HashMap<>();

    void onStarted(Incarnation incarnation, ProtocolVersions versions) {
        newestVersions.put(incarnation, versions.max());
        everSpoken.merge(incarnation.node(), versions.max(), Math::max);
    }

    /// A configuration is appended on some node.
    void onAppended(
            PartitionId partition, Entry entry, @Nullable LogTreeConfiguration configuration) {
        @Nullable LogTreeConfiguration before =
                configuration == null ? null : configuration.previous();
        if (configuration == null || before == null) {
            return;
        }
        if (!configuration.skipped().all().containsAll(before.skipped().all())) {
            throw new Violation(
                    "events stay skipped",
                    "partition %s: %s skips %s, the configuration before it %s"
                            .formatted(
                                    partition, entry, configuration.skipped(), before.skipped()));
        }
        for (Member member : Configuration.decode(entry.payload()).members()) {
            int spoken = everSpoken.getOrDefault(member.node(), 0);
            // An old log is raised to the oldest supported version without waiting (V4).
            if (configuration.logVersion() > Math.max(before.logVersion(), Protocol.VERSIONS.min())
                    && configuration.logVersion() > spoken) {
                throw new Violation(
                        "all members can read the log",
                        "partition %s: %s has version %d, but no release on %s has spoken more than %d"
                                .formatted(
                                        partition,
                                        entry,
                                        configuration.logVersion(),
                                        member.node(),
                                        spoken));
            }
        }
    }

    /// A trim is appended on some node, after a configuration.
    void onTrim(PartitionId partition, @Nullable LogTreeConfiguration configuration) {
        if (configuration == null || configuration.logVersion() < Protocol.VERSIONS.min()) {
            throw new Violation(
                    "all members can read the log",
                    "partition %s has a trim after %s".formatted(partition, configuration));
        }
    }

    /// A node publishes its state.
    ///
    /// @param configuration the chosen configuration at the watermark
    /// @param isDamaged whether the node's entry at an index is damaged
    void onPublished(
            Incarnation incarnation,
            PartitionId partition,
            PartitionView state,
            LogTreeConfiguration configuration,
            ChosenEvents events,
            LongPredicate isDamaged) {
        int spoken = newestVersions.getOrDefault(incarnation, Integer.MAX_VALUE);
        // With a damaged configuration, the replica learns the version only from its repair.
        boolean isPassive =
                state.role() == Role.STOPPED
                        || (state.role() == Role.FOLLOWING
                                && !state.readable()
                                && hasDamage(configuration, isDamaged));
        if (configuration.logVersion() > spoken && !isPassive) {
            throw new Violation(
                    "a node stops where it cannot read the log",
                    "%s speaks version %d, and its log of partition %s uses %d: %s"
                            .formatted(
                                    incarnation,
                                    spoken,
                                    partition,
                                    configuration.logVersion(),
                                    state));
        }
        if (!state.readable()) {
            return;
        }
        if (!state.skipped().equals(configuration.skipped())) {
            throw new Violation(
                    "skipped events are hidden",
                    "%s, partition %s: published %s, expected %s skipped"
                            .formatted(incarnation, partition, state, configuration.skipped()));
        }
        for (SkippedEvent event : state.skipped().all()) {
            if (!exists(event, events)) {
                throw new Violation(
                        "placeholders keep the place of their events",
                        "partition %s has no such event: %s".formatted(partition, event));
            }
        }
    }

    private static boolean hasDamage(LogTreeConfiguration last, LongPredicate isDamaged) {
        for (LogTreeConfiguration each = last; each != null; each = each.previous()) {
            if (isDamaged.test(each.index())) {
                return true;
            }
        }
        return false;
    }

    private static boolean exists(SkippedEvent skipped, ChosenEvents chosen) {
        Transaction transaction =
                chosen.transactions()
                        .get(chosen.transactionIndex(skipped.sequence()))
                        .transaction();
        Events events = transaction.events();
        while (events.next()) {
            if (events.sequence() == skipped.sequence()) {
                StreamKey stream = new StreamKey(transaction.partitionKey(), events.stream());
                return events.version() == skipped.version()
                        && events.id().equals(skipped.id())
                        && stream.equals(skipped.stream());
            }
        }
        return false;
    }
}
