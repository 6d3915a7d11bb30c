package io.ridgeline.admin;

import io.ridgeline.admin.json.JsonFields;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Compares the replicas of a partition, and repairs damaged entries.
public record Verification(PartitionReport report) implements OperationResult {
    /// Verifies one partition.
    ///
    /// @throws IllegalArgumentException if there is no such partition
    public static Verification run(OperationContext context, int partition) {
        return new Verification(context.admin().verify(partition, context.dryRun()));
    }

    /// Verifies all partitions, and passes each result on as soon as it is known.
    public static void runAll(OperationContext context, Consumer<Verification> results) {
        context.admin()
                .verifyAll(context.dryRun(), report -> results.accept(new Verification(report)));
    }

    /// {@return the state of each replica}
    public String states() {
        if (report.replicas().isEmpty()) {
            return "none of its nodes answers; see 'ridgeline status'";
        }
        return report.replicas().stream()
                        .map(each ->
                                each.node() + " " + each.state().name().toLowerCase(Locale.ROOT))
                        .collect(Collectors.joining(", "))
                + (report.replicas().size() > 1
                        ? "; %,d entries compared".formatted(report.comparedEntries())
                        : "");
    }

    @Override
    public boolean changes() {
        return !report.isIntact()
                || report.replicas().stream().anyMatch(each -> each.repairedEntries() > 0);
    }

    @Override
    public String describe() {
        return PartitionNumbers.name(report.partition()) + ": " + states();
    }

    @Override
    public List<String> problems() {
        List<String> problems =
                new ArrayList<>(report.replicas().isEmpty() ? List.of(describe()) : List.of());
        for (PartitionReport.Replica replica : report.replicas()) {
            String name = PartitionNumbers.name(report.partition()) + " on " + replica.node();
            Stream.concat(replica.problems().stream(), Stream.of(replica.nextStep()))
                    .filter(text -> !text.isEmpty())
                    .forEach(text -> problems.add(name + ": " + text));
        }
        return problems;
    }

    @Override
    public JsonFields toJson() {
        return JsonFields.partition(report.partition())
                .put("intact", report.isIntact())
                .put("comparedEntries", report.comparedEntries())
                .put("replicas", report.replicas(), Verification::toJson);
    }

    private static JsonFields toJson(PartitionReport.Replica replica) {
        return new JsonFields()
                .put("node", replica.node())
                .put("state", replica.state().name())
                .put("entries", replica.entries())
                .put("damagedEntries", replica.damagedEntries())
                .put("repairedEntries", replica.repairedEntries())
                .put("problems", replica.problems())
                .putOrNull("nextStep", replica.nextStep());
    }
}
