package io.ridgeline.cli.backup;

import io.ridgeline.api.v1.StoredTransaction;
import io.ridgeline.cli.output.CommandTally;
import io.ridgeline.client.Erase;
import io.ridgeline.client.EraseResult;
import io.ridgeline.client.EventKey;
import io.ridgeline.client.Position;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import io.ridgeline.client.Tag;
import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.Transaction;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// The events with a tag that a folder has, and that the cluster does not show any more. An erasure
/// by tag can miss them: a trimmed event loses its tags when a replica frees its space.
final class TaggedRemains {
    private final Set<Found> found = new LinkedHashSet<>();
    private final List<CommandTally.Shortfall> unsearched = new ArrayList<>();

    private record Found(int partition, long sequence, EventKey event) {}

    /// Reads all files with events.
    void search(BackupFolder folder, Tag tag, RidgelineClient client) {
        for (int backup = folder.firstNumber(), last = folder.lastNumber();
                backup <= last;
                backup++) {
            for (UnlistedFile file : UnlistedFile.of(folder, backup)) {
                try {
                    file.partition()
                            .ifPresent(partition ->
                                    folder.transactionsAt(file.path())
                                            .forEach(each -> search(partition, each, tag)));
                } catch (BackupException e) {
                    unsearched.add(
                            new CommandTally.Shortfall(
                                    0, "a file was not searched for the tag: " + e.getMessage()));
                }
            }
        }
        // Makes the lookups include all saved events, so that a replica that lags cannot hide one.
        Position _ = client.end(Source.all());
        found.removeIf(each -> client.get(each.event.id(), each.event.partitionKey()).isPresent());
    }

    private void search(int partition, StoredTransaction stored, Tag tag) {
        Transaction transaction = Transaction.parse(stored.getPayload().asReadOnlyByteBuffer());
        for (Events event = transaction.events(); event.next(); ) {
            if (event.tags().stream()
                    .anyMatch(each ->
                            each.key().equals(tag.key()) && each.value().equals(tag.value()))) {
                found.add(
                        new Found(
                                partition,
                                event.sequence(),
                                new EventKey(transaction.partitionKey(), event.id())));
            }
        }
    }

    /// Erases them in the cluster, whose other replicas may still have their content.
    void erase(RidgelineClient client, boolean keepsSnapshots) {
        EraseResult _ =
                client.erasures()
                        .erase(keepsSnapshots ? selection().keepingSnapshots() : selection());
    }

    /// {@return the adapters' snapshots that would go with them, for people; empty if there are
    /// none}
    Optional<String> describeSnapshots(RidgelineClient client) {
        EraseResult without = client.erasures().preview(selection().keepingSnapshots());
        EraseResult with = client.erasures().preview(selection());
        long count = with.events() - without.events();
        if (with.isLowerBound() || without.isLowerBound()) {
            return Optional.of("any snapshots");
        }
        return count > 0 ? Optional.of("%,d snapshots".formatted(count)) : Optional.empty();
    }

    private Erase selection() {
        return Erase.events(found.stream().map(Found::event).toList());
    }

    /// Adds them to the erasures of a scrub. The cluster has no record of those that a recovery has
    /// given up.
    void addTo(KnownErasures erasures) {
        found.forEach(each -> erasures.add(each.partition, each.sequence, each.event.id()));
    }

    List<CommandTally.Shortfall> unsearched() {
        return unsearched;
    }
}
