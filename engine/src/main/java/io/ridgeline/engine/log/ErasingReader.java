package io.ridgeline.engine.log;

import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.storage.Direction;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.ErasedEntries;
import io.ridgeline.spi.storage.EventLocation;
import io.ridgeline.spi.storage.LogReader;
import io.ridgeline.spi.storage.Search;
import io.ridgeline.spi.storage.Selection;
import io.ridgeline.spi.storage.StreamEntries;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;

/// Returns entries without their erased content, whether or not the storage has destroyed it yet
/// (Z2). Everything that reads a log does so through this class.
///
/// @param erased is asked before each query, by any thread
record ErasingReader(LogReader stored, Supplier<ErasedEntries> erased) implements LogReader {
    @Override
    public List<Entry> entries(long firstIndex, long lastIndex, int bytesMax) {
        return apply(erased.get(), stored.entries(firstIndex, lastIndex, bytesMax));
    }

    @Override
    public List<Entry> storedEntries(long firstIndex, long lastIndex, int bytesMax) {
        return apply(erased.get(), stored.storedEntries(firstIndex, lastIndex, bytesMax));
    }

    @Override
    public List<Entry> transactions(
            long sequence, Direction direction, long lastIndex, int bytesMax) {
        return apply(erased.get(), stored.transactions(sequence, direction, lastIndex, bytesMax));
    }

    @Override
    public List<Entry> stream(
            StreamKey stream, long version, Direction direction, long lastIndex, int bytesMax) {
        return apply(erased.get(), stored.stream(stream, version, direction, lastIndex, bytesMax));
    }

    @Override
    public StreamEntries streamPage(StreamKey stream, long version, long lastIndex, int bytesMax) {
        ErasedEntries known = erased.get();
        StreamEntries page = stored.streamPage(stream, version, lastIndex, bytesMax);
        return known.lastIndex() == 0
                ? page
                : new StreamEntries(apply(known, page.entries()), page.isLast());
    }

    @Override
    public Optional<EventLocation> event(String partitionKey, UUID id, long lastIndex) {
        return apply(erased.get(), stored.event(partitionKey, id, lastIndex));
    }

    @Override
    public Optional<EventLocation> event(UUID id, long lastIndex) {
        return apply(erased.get(), stored.event(id, lastIndex));
    }

    @Override
    public List<String> keysOfEvent(UUID id, long lastIndex) {
        return stored.keysOfEvent(id, lastIndex);
    }

    @Override
    public Search.Page search(Search search, long lastIndex, int bytesMax) {
        ErasedEntries known = erased.get();
        Search.Page page = stored.search(search, lastIndex, bytesMax);
        return known.lastIndex() == 0
                ? page
                : new Search.Page(
                        apply(known, page.candidates()),
                        page.lastSequence(),
                        page.examined(),
                        page.isLast());
    }

    @Override
    public List<Entry> select(
            Selection selection, long sequence, Direction direction, long lastIndex, int bytesMax) {
        return apply(
                erased.get(), stored.select(selection, sequence, direction, lastIndex, bytesMax));
    }

    @Override
    public Optional<List<StreamKey>> streams(
            String prefix, StreamKey after, long lastIndex, int countMax) {
        return stored.streams(prefix, after, lastIndex, countMax);
    }

    @Override
    public boolean mayHaveTrims() {
        return stored.mayHaveTrims();
    }

    @Override
    public Map<StreamKey, Long> firstVersions(Set<StreamKey> streams, long lastIndex) {
        return stored.firstVersions(streams, lastIndex);
    }

    private static List<Entry> apply(ErasedEntries erased, List<Entry> entries) {
        return erased.lastIndex() == 0 ? entries : entries.stream().map(erased::apply).toList();
    }

    static Optional<EventLocation> apply(ErasedEntries erased, Optional<EventLocation> found) {
        return erased.lastIndex() == 0
                ? found
                : found.map(each -> new EventLocation(erased.apply(each.entry()), each.place()));
    }
}
