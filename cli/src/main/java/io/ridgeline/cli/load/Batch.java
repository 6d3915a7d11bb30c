package io.ridgeline.cli.load;

import io.ridgeline.client.Append;
import io.ridgeline.client.Expect;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Tag;
import io.ridgeline.input.InputEvent;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;

/// The events of one partition key that share a transaction.
final class Batch {
    private static final int TRANSACTION_BYTES_MAX = 512 * 1024;
    private static final int OVERHEAD_BYTES = 64;

    /// The maximum size of a char.
    private static final int UTF8_BYTES_MAX = 3;

    private final String partitionKey;
    private final List<InputEvent> lines = new ArrayList<>();
    private final Set<UUID> ids = new HashSet<>();
    private long bytes;

    Batch(String partitionKey) {
        this.partitionKey = partitionKey;
    }

    /// {@return a batch of some events with one partition key}
    static Batch of(List<InputEvent> lines) {
        Batch batch = new Batch(lines.getFirst().partitionKey());
        lines.forEach(batch::add);
        return batch;
    }

    static long size(InputEvent line) {
        long namesLength = line.stream().length();
        for (Tag tag : line.event().tags()) {
            namesLength += tag.key().length() + tag.value().length();
        }
        return line.event().sizeBytes() + namesLength * UTF8_BYTES_MAX + OVERHEAD_BYTES;
    }

    void add(InputEvent line) {
        lines.add(line);
        ids.add(line.event().id());
        bytes += size(line);
    }

    boolean isFull(int eventsMax, InputEvent next) {
        return lines.size() >= eventsMax || bytes + size(next) > TRANSACTION_BYTES_MAX;
    }

    boolean has(UUID id) {
        return ids.contains(id);
    }

    String partitionKey() {
        return partitionKey;
    }

    List<InputEvent> lines() {
        return lines;
    }

    long bytes() {
        return bytes;
    }

    /// @param expectsVersions whether the events must get the versions of their source
    Append toAppend(RidgelineClient client, boolean expectsVersions) {
        Set<String> streams = new HashSet<>();
        Append append = client.append(lines.getFirst().stream()).partitionKey(partitionKey);
        for (InputEvent line : lines) {
            append.stream(line.stream()).event(line.event());
            if (expectsVersions && streams.add(line.stream())) {
                append.expect(Expect.version(line.version() - 1));
            }
        }
        return append;
    }

    /// {@return the numbers of the lines, for messages}
    String describe(String unit) {
        long first = lines.getFirst().number();
        long last = lines.getLast().number();
        return first == last
                ? unit + " " + first
                : lines.size() + " of the " + unit + "s " + first + " to " + last;
    }
}
