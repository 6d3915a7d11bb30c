package io.ridgeline.runtime.read.fetch;

import io.ridgeline.engine.message.QueryCodec;
import io.ridgeline.runtime.read.fetch.FetchCodec.Kind;
import io.ridgeline.spi.codec.ByteReader;
import io.ridgeline.spi.codec.ByteWriter;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.storage.Direction;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.EventLocation;
import io.ridgeline.spi.storage.LogReader;
import io.ridgeline.spi.storage.Search;
import io.ridgeline.spi.storage.Selection;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Reads the confirmed log of another node's replica. Each call blocks for a round trip, and throws
/// [io.ridgeline.runtime.refusal.RefusedException] if it fails.
record RemoteLogReader(FetchedPartition partition, Fetcher fetcher) implements LogReader {
    @Override
    public List<Entry> entries(long firstIndex, long lastIndex, int bytesMax) {
        return page(Kind.ENTRIES, lastIndex, bytesMax, out -> out.varint(firstIndex));
    }

    @Override
    public List<Entry> transactions(
            long sequence, Direction direction, long lastIndex, int bytesMax) {
        return page(
                Kind.TRANSACTIONS,
                lastIndex,
                bytesMax,
                out -> {
                    out.zigzag(sequence);
                    FetchCodec.direction(direction, out);
                });
    }

    @Override
    public List<Entry> stream(
            StreamKey stream, long version, Direction direction, long lastIndex, int bytesMax) {
        return page(
                Kind.STREAM,
                lastIndex,
                bytesMax,
                out -> {
                    FetchCodec.stream(stream, out);
                    out.zigzag(version);
                    FetchCodec.direction(direction, out);
                });
    }

    @Override
    public List<Entry> select(
            Selection selection, long sequence, Direction direction, long lastIndex, int bytesMax) {
        return page(
                Kind.SELECT,
                lastIndex,
                bytesMax,
                out -> {
                    out.strings(selection.streamPrefixes());
                    QueryCodec.encode(selection.query(), out);
                    out.zigzag(sequence);
                    FetchCodec.direction(direction, out);
                });
    }

    @Override
    public Search.Page search(Search search, long lastIndex, int bytesMax) {
        ByteReader in =
                ask(
                        Kind.SEARCH,
                        lastIndex,
                        out -> {
                            out.string(search.partitionKey());
                            QueryCodec.encode(search.query(), out);
                            out.zigzag(search.afterSequence());
                            out.varint(bytesMax);
                        });
        return new Search.Page(
                FetchCodec.list(in, FetchCodec::entry), in.zigzag(), in.small(), in.flag());
    }

    @Override
    public Optional<EventLocation> event(String partitionKey, UUID id, long lastIndex) {
        return lookUp(partitionKey, id, lastIndex);
    }

    @Override
    public Optional<EventLocation> event(UUID id, long lastIndex) {
        return lookUp(null, id, lastIndex);
    }

    @Override
    public List<String> keysOfEvent(UUID id, long lastIndex) {
        return ask(Kind.EVENT_KEYS, lastIndex, out -> out.uuid(id)).strings();
    }

    private Optional<EventLocation> lookUp(@Nullable String partitionKey, UUID id, long lastIndex) {
        ByteReader in =
                ask(
                        Kind.EVENT,
                        lastIndex,
                        out -> {
                            FetchCodec.optional(partitionKey, out, (key, _) -> out.string(key));
                            out.uuid(id);
                        });
        return in.flag()
                ? Optional.of(new EventLocation(FetchCodec.entry(in), in.small()))
                : Optional.empty();
    }

    /// A node that cannot be asked for names counts as one without an index, so its log is scanned.
    @Override
    public Optional<List<StreamKey>> streams(
            String prefix, StreamKey after, long lastIndex, int countMax) {
        FetchedPartition.Remote remote = partition.remote();
        if (remote != null && !fetcher.knows(remote.node(), Kind.STREAM_NAMES)) {
            return Optional.empty();
        }
        List<StreamKey> names = new ArrayList<>();
        ByteReader in;
        do {
            in =
                    ask(
                            Kind.STREAM_NAMES,
                            lastIndex,
                            out -> {
                                out.string(prefix);
                                FetchCodec.stream(names.isEmpty() ? after : names.getLast(), out);
                                out.varint(countMax - names.size());
                            });
            if (!in.flag()) {
                return Optional.empty();
            }
            names.addAll(FetchCodec.list(in, FetchCodec::stream));
        } while (in.flag());
        return Optional.of(names);
    }

    @Override
    public boolean mayHaveTrims() {
        FetchedPartition.Remote remote = partition.remote();
        return remote == null || remote.mayHaveTrims();
    }

    @Override
    public Map<StreamKey, Long> firstVersions(Set<StreamKey> streams, long lastIndex) {
        ByteReader in =
                ask(
                        Kind.FIRST_VERSIONS,
                        lastIndex,
                        out -> FetchCodec.list(streams, out, FetchCodec::stream));
        return FetchCodec.list(in, _ -> Map.entry(FetchCodec.stream(in), in.size())).stream()
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    }

    private List<Entry> page(
            Kind kind, long lastIndex, int bytesMax, Consumer<ByteWriter> arguments) {
        return FetchCodec.list(
                ask(kind, lastIndex, arguments.andThen(out -> out.varint(bytesMax))),
                FetchCodec::entry);
    }

    private ByteReader ask(Kind kind, long lastIndex, Consumer<ByteWriter> arguments) {
        return fetcher.read(
                partition,
                kind,
                out -> {
                    out.varint(lastIndex);
                    arguments.accept(out);
                });
    }
}
