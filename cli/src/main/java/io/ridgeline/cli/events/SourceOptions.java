package io.ridgeline.cli.events;

import io.ridgeline.client.EventIterator;
import io.ridgeline.client.Lineage;
import io.ridgeline.client.Position;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import io.ridgeline.client.Tag;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// The options that select events.
public final class SourceOptions {
    @Spec(Spec.Target.MIXEE)
    CommandSpec spec = CommandSpec.create();

    @Option(names = "--stream", paramLabel = "S", description = "The events of this stream.")
    @Nullable String stream;

    @Option(
            names = "--partition-key",
            paramLabel = "K",
            description = "The partition key of the stream. Alone: the events of this key.")
    @Nullable String partitionKey;

    @Option(names = "--partition", paramLabel = "P", description = "The events of this partition.")
    @Nullable Long partition;

    @Option(names = "--all", description = "The events of all partitions.")
    boolean all;

    @Option(
            names = "--type",
            paramLabel = "T",
            description = "Only events of this type; can be repeated for alternatives.")
    List<String> types = List.of();

    @Option(
            names = "--tag",
            paramLabel = "K=V",
            converter = TagConverter.class,
            description = "Only events with this tag; can be repeated to require several.")
    List<Tag> tags = List.of();

    @Option(
            names = "--erasure-notices",
            description = "Also the notices of erasures, as events of type $erasure.")
    boolean erasureNotices;

    /// {@return whether the notices of erasures are wanted}
    public boolean wantsErasureNotices() {
        return erasureNotices;
    }

    /// {@return the same for a read or subscription, which cannot get them from a single stream}
    boolean readsErasureNotices() {
        if (erasureNotices && stream != null) {
            throw wrong(
                    "the notices of a stream are not in that stream; use --erasure-notices with --partition-key alone, or with --all");
        }
        return erasureNotices;
    }

    /// {@return whether an option names a source}
    public boolean hasSource() {
        return all || stream != null || partitionKey != null || partition != null;
    }

    /// {@return the types of the filter}
    public List<String> types() {
        return types;
    }

    /// {@return the tags of the filter}
    public List<Tag> tags() {
        return tags;
    }

    /// {@return the source, of which there must be exactly one}
    public Source source() {
        int given =
                (stream == null && partitionKey == null ? 0 : 1)
                        + (partition == null ? 0 : 1)
                        + (all ? 1 : 0);
        if (given != 1) {
            throw wrong("one of --stream, --partition-key, --partition and --all is needed");
        }
        if (partitionKey != null && stream == null) {
            return Source.key(partitionKey);
        }
        if (stream != null) {
            return partitionKey == null
                    ? Source.stream(stream)
                    : Source.stream(stream, partitionKey);
        }
        Long number = partition;
        if (number == null) {
            return Source.all();
        }
        if (number < 0 || number > 0xFFFF_FFFFL) {
            throw wrong("--partition must be a number from 0 to 4294967295: " + number);
        }
        return Source.partition(number.intValue());
    }

    ParameterException wrong(String message) {
        return new ParameterException(spec.commandLine(), message);
    }

    /// {@return the number in an option's value, from 0}
    ///
    /// @param option the name of the option
    long number(String option, String text) {
        try {
            long number = Long.parseLong(text);
            if (number >= 0) {
                return number;
            }
        } catch (NumberFormatException e) {
            // Reported below, with the name of the option.
        }
        throw wrong(option + " must be a number from 0: '" + text + "'");
    }

    /// {@return the position just before a sequence in every partition, or the end of partitions
    /// that are shorter} It omits the descendants of longer ones, since they would imply their end.
    static Position before(RidgelineClient client, long sequence) {
        TreeMap<Integer, Position.Place> places = new TreeMap<>();
        if (sequence > 0) {
            Lineage lineage = client.lineage();
            List<Integer> longer = new ArrayList<>();
            for (int partition : lineage.partitions()) {
                try (EventIterator last =
                        client.read(Source.partition(partition))
                                .processStreams()
                                .backward()
                                .limit(1)
                                .iterator()) {
                    if (last.hasNext()) {
                        long end = last.next().sequence();
                        places.put(partition, new Position.Place(0, Math.min(sequence - 1, end)));
                        if (end >= sequence) {
                            longer.add(partition);
                        }
                    }
                }
            }
            places.keySet().removeAll(lineage.descendantsOf(longer));
        }
        return new Position(null, places);
    }
}
