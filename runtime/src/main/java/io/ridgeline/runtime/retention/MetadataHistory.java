package io.ridgeline.runtime.retention;

import io.ridgeline.engine.request.MetadataStreams;
import io.ridgeline.engine.retention.MetadataLimits;
import io.ridgeline.runtime.read.InternalStreamReader;
import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Tag;
import io.ridgeline.spi.storage.Direction;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The versions of a stream's metadata. Its methods block.
///
/// @param reader of the metadata stream
/// @param end the version before which the history ends
record MetadataHistory(InternalStreamReader reader, long end) {
    /// One version that has its content.
    record Version(long number, MetadataSettings settings, List<Tag> tags) {}

    static StreamKey streamOf(StreamKey subject) {
        return new StreamKey(subject.partitionKey(), MetadataStreams.of(subject.stream()));
    }

    /// {@return the versions from the newest on, down to the first one that is trimmed, erased,
    /// skipped or lost}
    Stream<Version> newestFirst() {
        return Stream.iterate(
                        at(end - 1),
                        Optional::isPresent,
                        later -> at(later.orElseThrow().number - 1))
                .map(Optional::orElseThrow);
    }

    Iterator<MetadataLimits> limits() {
        return newestFirst()
                .map(each ->
                        new MetadataLimits(
                                each.settings.limits(),
                                LimitTags.limitsIn(each.tags),
                                each.tags.contains(LimitTags.NEEDS_RULE)))
                .iterator();
    }

    private Optional<Version> at(long version) {
        List<Version> found = new ArrayList<>();
        reader.scan(
                version,
                Direction.BACKWARD,
                stored -> {
                    Events event = stored.content();
                    if (event.version() == version && event.type().equals(MetadataStreams.TYPE)) {
                        found.add(
                                new Version(
                                        version,
                                        MetadataSettings.ofStored(event.data()),
                                        event.tags()));
                    }
                    return false;
                });
        return found.stream().findFirst();
    }
}
