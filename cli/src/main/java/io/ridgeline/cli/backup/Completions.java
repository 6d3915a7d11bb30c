package io.ridgeline.cli.backup;

import com.google.protobuf.ByteString;
import io.ridgeline.api.v1.StoredTransaction;
import io.ridgeline.client.TransactionTag;
import io.ridgeline.spi.event.Transaction;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// The [LateParts] that a restore appends after its cut, so that transactions over several keys are
/// whole.
final class Completions {
    static final Completions NONE = new Completions(Map.of(), Set.of());

    private final Map<Integer, List<StoredTransaction>> byPartition;
    private final Set<TransactionTag> completed;

    private record Found(int partition, StoredTransaction part) {}

    private Completions(
            Map<Integer, List<StoredTransaction>> byPartition, Set<TransactionTag> completed) {
        this.byPartition = byPartition;
        this.completed = completed;
    }

    /// {@return the missing parts of those transactions of which the backup has all}
    static Completions find(RestorePlan plan, RestoreGaps gaps) {
        Map<TransactionTag, Long> missing = new HashMap<>();
        gaps.cutTransactions()
                .forEach((tag, present) -> missing.put(tag, (long) tag.events() - present.size()));
        Map<TransactionTag, List<Found>> found = new HashMap<>();
        Map<Integer, LateParts> pickers = new HashMap<>();
        Map<Integer, Iterator<Supplier<List<StoredTransaction>>>> pages = new TreeMap<>();
        plan.lineage()
                .live()
                .forEach(partition ->
                        pages.put(partition, plan.pagesAfterEnd(partition).iterator()));
        // The parts are close to the cut, so all partitions advance together.
        while (!missing.isEmpty() && pages.values().stream().anyMatch(Iterator::hasNext)) {
            pages.forEach((partition, rest) -> {
                LateParts picker = pickers.computeIfAbsent(partition, _ -> new LateParts());
                for (StoredTransaction each :
                        rest.hasNext() ? rest.next().get() : List.<StoredTransaction>of()) {
                    Transaction part = Transaction.parse(each.getPayload().asReadOnlyByteBuffer());
                    if (!picker.accept(part)) {
                        continue;
                    }
                    LateParts.tagOf(part)
                            .or(() -> gaps.cutTransactionOf(part))
                            .filter(missing::containsKey)
                            .ifPresent(tag -> {
                                found.computeIfAbsent(tag, _ -> new ArrayList<>())
                                        .add(
                                                new Found(
                                                        partition,
                                                        plan.erasures()
                                                                .known()
                                                                .apply(partition, each)));
                                missing.merge(
                                        tag, (long) -LateParts.countedEvents(part), Long::sum);
                                missing.remove(tag, 0L);
                            });
                }
            });
        }
        found.keySet().removeAll(missing.keySet());
        return new Completions(
                found.values().stream()
                        .flatMap(List::stream)
                        .sorted(Comparator.comparingLong(each -> each.part().getFirstSequence()))
                        .collect(
                                Collectors.groupingBy(
                                        Found::partition,
                                        Collectors.mapping(Found::part, Collectors.toList()))),
                found.keySet());
    }

    private static long events(StoredTransaction transaction) {
        return transaction.getLastSequence() - transaction.getFirstSequence() + 1;
    }

    /// {@return the transactions that become whole}
    Set<TransactionTag> completed() {
        return completed;
    }

    long events() {
        return byPartition.keySet().stream().mapToLong(this::events).sum();
    }

    long events(int partition) {
        return of(partition).stream().mapToLong(Completions::events).sum();
    }

    private List<StoredTransaction> of(int partition) {
        return byPartition.getOrDefault(partition, List.of());
    }

    /// {@return the payloads to append, with consecutive sequences}
    ///
    /// @param lastSequence the sequence at the cut
    List<ByteString> payloads(int partition, long lastSequence) {
        List<ByteString> payloads = new ArrayList<>();
        long next = lastSequence + 1;
        for (StoredTransaction each : of(partition)) {
            Transaction part = Transaction.parse(ByteBuffer.wrap(each.getPayload().toByteArray()));
            part.assign(
                    next,
                    IntStream.range(0, part.streams().size())
                            .mapToLong(part::firstVersion)
                            .toArray());
            payloads.add(ByteString.copyFrom(part.payload()));
            next += events(each);
        }
        return payloads;
    }

    /// {@return the sequence that an event of the original cluster gets; empty unless it is in a
    /// part}
    ///
    /// @param lastSequence the sequence at the cut
    OptionalLong sequenceOf(int partition, long original, long lastSequence) {
        long next = lastSequence + 1;
        for (StoredTransaction each : of(partition)) {
            if (original >= each.getFirstSequence() && original <= each.getLastSequence()) {
                return OptionalLong.of(next + original - each.getFirstSequence());
            }
            next += events(each);
        }
        return OptionalLong.empty();
    }
}
