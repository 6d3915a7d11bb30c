package io.ridgeline.cli.backup;

import io.ridgeline.api.forms.ReservedNames;
import io.ridgeline.client.Erase;
import io.ridgeline.client.EraseResult;
import io.ridgeline.client.EventKey;
import io.ridgeline.client.Position;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import io.ridgeline.client.Tag;
import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Transaction;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The events with some tags that a folder has, and that the cluster does not show any more. An
/// erasure by tag can miss them: a trimmed event loses its tags when a replica frees its space.
final class TaggedRemains {
    private final Set<Found> found = new LinkedHashSet<>();

    /// The Java client's snapshots of the streams that have those events.
    private final Set<Found> snapshots = new LinkedHashSet<>();

    private record Found(int partition, long sequence, StreamKey stream, EventKey event) {}

    /// Reads all files with events, and again if it finds any.
    void search(FolderScan scan, List<Tag> tags, RidgelineClient client) {
        collect(
                scan,
                (_, event) ->
                        event.tags().stream()
                                .anyMatch(each -> tags.contains(new Tag(each.key(), each.value()))),
                found);
        // Makes the lookups include all saved events, so that a replica that lags cannot hide one.
        Position _ = client.end(Source.all());
        found.removeIf(each -> isShown(each, client));
        Set<StreamKey> ofSnapshots =
                found.stream()
                        .map(each ->
                                new StreamKey(
                                        each.stream.partitionKey(),
                                        ReservedNames.SNAPSHOT_PREFIX + each.stream.stream()))
                        .collect(Collectors.toSet());
        if (!ofSnapshots.isEmpty()) {
            collect(scan, (stream, _) -> ofSnapshots.contains(stream), snapshots);
        }
    }

    /// The record of a timer is hidden, but counts as shown while the timer is pending.
    private static boolean isShown(Found found, RidgelineClient client) {
        String stream = found.stream.stream();
        if (!stream.startsWith(ReservedNames.TIMER_PREFIX)) {
            return client.get(found.event.id(), found.event.partitionKey()).isPresent();
        }
        String subject =
                stream.substring(ReservedNames.TIMER_PREFIX.length(), stream.lastIndexOf('/'));
        return client.timers().pending(subject, found.event.partitionKey()).stream()
                .anyMatch(timer -> timer.id().equals(found.event.id()));
    }

    private static void collect(
            FolderScan scan, BiPredicate<StreamKey, Events> isWanted, Set<Found> into) {
        scan.forEach(
                1, (partition, transaction) -> collect(partition, transaction, isWanted, into));
    }

    private static void collect(
            int partition,
            Transaction transaction,
            BiPredicate<StreamKey, Events> isWanted,
            Set<Found> into) {
        for (Events event = transaction.events(); event.next(); ) {
            StreamKey stream = transaction.streams().get(event.streamPlace());
            if (isWanted.test(stream, event)) {
                into.add(
                        new Found(
                                partition,
                                event.sequence(),
                                stream,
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
        Stream.concat(found.stream(), snapshots.stream())
                .forEach(each -> erasures.add(each.partition, each.sequence, each.event.id()));
    }
}
