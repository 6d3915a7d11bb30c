package io.ridgeline.admin;

import io.ridgeline.admin.json.JsonFields;
import io.ridgeline.client.RecordedEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/// Deletes the replicas of a node that were fenced by a recovery, so that it copies them anew.
///
/// @param events the number of exported events
public record Rejoin(
        String node,
        List<Integer> partitions,
        long events,
        UndoneErasures erasures,
        boolean rejoined)
        implements OperationResult {
    /// {@return the rejoin of a node, which has not run yet}
    ///
    /// @param partitions empty for all that are fenced on the node
    public static Rejoin plan(OperationContext context, String node, List<Integer> partitions) {
        List<Integer> fenced = context.recovery().fencedPartitions(node);
        if (fenced.isEmpty() || !fenced.containsAll(partitions)) {
            throw OperationException.refused(
                    "nothing was changed: %s does not answer, or is not fenced there; see 'ridgeline status'"
                            .formatted(node));
        }
        List<Integer> chosen = partitions.isEmpty() ? fenced : partitions;
        return new Rejoin(node, chosen, 0, UndoneErasures.read(context, node, chosen), false);
    }

    /// Reads the events that only these replicas have.
    public Rejoin export(OperationContext context, Consumer<RecordedEvent> sink) {
        long exported = 0;
        for (int partition : partitions) {
            exported += context.recovery().export(partition, node, sink);
        }
        return new Rejoin(node, partitions, exported, erasures, false);
    }

    /// Passes on the events that the replicas have erased. The caller must store them durably,
    /// because [#run] then deletes the replicas even if it cannot repeat the erasures.
    public Rejoin exportErasures(Consumer<JsonFields> sink) {
        erasures.events()
                .forEach(each ->
                        sink.accept(
                                new JsonFields()
                                        .put("partitionKey", each.partitionKey())
                                        .put("id", each.id().toString())));
        return new Rejoin(
                node,
                partitions,
                events,
                new UndoneErasures(erasures.events(), erasures.unread(), true),
                false);
    }

    /// Repeats the erasures of the replicas, and deletes them, also with events that were not
    /// exported.
    public Rejoin run(OperationContext context) {
        if (!context.dryRun()) {
            erasures.repeatAround(
                    context,
                    () ->
                            partitions.forEach(
                                    partition -> context.recovery().rejoin(partition, node)));
        }
        return new Rejoin(node, partitions, events, erasures, !context.dryRun());
    }

    /// Deletes the replicas, unless they have the last copy of an event.
    public Rejoin runWithoutLoss(OperationContext context) {
        long unique = export(context, event -> {}).events;
        if (unique > 0) {
            throw OperationException.refused(
                    "only this replica has %,d events; export them with 'ridgeline partition rejoin'"
                            .formatted(unique));
        }
        return run(context);
    }

    @Override
    public String describe() {
        String names = PartitionNumbers.format(partitions);
        List<String> parts = new ArrayList<>();
        parts.add(
                rejoined
                        ? "%s has deleted its old replicas of %s".formatted(node, names)
                        : "%s would export %,d events, and delete its replicas of %s"
                                .formatted(node, events, names));
        if (!erasures.events().isEmpty()) {
            parts.add(
                    "the erasure of %,d events, which the recovery had given up, %s repeated"
                            .formatted(erasures.events().size(), rejoined ? "is" : "would be"));
        }
        parts.addAll(erasures.unread());
        return String.join("; ", parts);
    }

    @Override
    public JsonFields toJson() {
        return new JsonFields()
                .put("rejoined", rejoined)
                .put("node", node)
                .put("partitions", partitions, Integer::toUnsignedLong)
                .put("exportedEvents", events)
                .put("erasedEvents", erasures.events().size())
                .put("uncheckedErasures", erasures.unread());
    }
}
