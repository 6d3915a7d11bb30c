package io.ridgeline.runtime.group.feed;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.api.v1.Filter;
import io.ridgeline.api.v1.GroupDefinition;
import io.ridgeline.api.v1.Tag;
import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.NewEvent;
import io.ridgeline.spi.event.Transaction;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SelectionIndexTest {
    private final Random random = new Random(39);

    private String name(String kind) {
        return kind + "ab-c".substring(0, random.nextInt(5)) + random.nextInt(2);
    }

    private Tag tag() {
        return Tag.newBuilder().setKey("k").setValue("v" + random.nextInt(3)).build();
    }

    private void sometimes(Runnable step) {
        while (random.nextInt(4) == 0) {
            step.run();
        }
    }

    private GroupSelection selection() {
        GroupDefinition.Builder definition = GroupDefinition.newBuilder();
        Filter.Builder filter = definition.getFilterBuilder();
        sometimes(() -> definition.setStream(name("s")));
        sometimes(() -> definition.setPartitionKey(name("s")));
        sometimes(() -> filter.addStreamPrefixes("sab-c".substring(0, random.nextInt(6))));
        sometimes(() -> filter.addTypes(name("T")));
        sometimes(() -> filter.addTags(tag()));
        sometimes(() -> {
            var item = filter.getQueryBuilder().addItemsBuilder();
            sometimes(() -> item.addTypes(name("T")));
            sometimes(() -> item.addTags(tag()));
        });
        return GroupSelection.of(definition.build());
    }

    @Test
    void everySelectionThatMatchesIsACandidate() {
        List<GroupSelection> selections = Stream.generate(this::selection).limit(2_000).toList();
        SelectionIndex<GroupSelection> index =
                new SelectionIndex<>(selections, Function.identity());
        for (int i = 0; i < 100; i++) {
            Transaction transaction =
                    Transaction.of(
                            name("s"),
                            List.of(
                                    new NewEvent(
                                            UUID.randomUUID(),
                                            name("s"),
                                            name("T"),
                                            "",
                                            0,
                                            0,
                                            Stream.of("v0", "v1", "v2")
                                                    .filter(_ -> random.nextBoolean())
                                                    .map(value ->
                                                            new io.ridgeline.spi.event.Tag(
                                                                    "k", value))
                                                    .toList(),
                                            ByteBuffer.allocate(0),
                                            ByteBuffer.allocate(0))));
            Events event = transaction.firstEvent();
            Set<GroupSelection> candidates = new HashSet<>();
            index.forEachCandidate(transaction, event, candidates::add);

            assertThat(selections.stream().filter(each -> each.matches(transaction, event)))
                    .isNotEmpty()
                    .allMatch(candidates::contains);
            assertThat(candidates).hasSizeLessThan(selections.size());
            assertThat(selections)
                    .filteredOn(each -> each.matches(transaction, event))
                    .allMatch(each ->
                            new SelectionIndex<>(List.of(each), Function.identity())
                                    .mayHaveCandidates(transaction));
        }
    }
}
