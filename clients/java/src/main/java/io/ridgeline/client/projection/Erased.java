package io.ridgeline.client.projection;

import io.ridgeline.api.forms.ErasedVersions;
import io.ridgeline.client.RecordedEvent;
import java.util.ArrayList;
import java.util.List;

/// A notice that tells a projection that events of a stream were erased. It arrives after these
/// events, even in a rebuild, where the handlers have never seen them. A stream can get several
/// notices for one erasure.
public final class Erased {
    private final RecordedEvent notice;
    private final List<Versions> versions = new ArrayList<>();

    /// Consecutive versions of a stream.
    ///
    /// @param first the first version, inclusive
    /// @param last the last version, inclusive
    public record Versions(long first, long last) {}

    Erased(RecordedEvent notice) {
        this.notice = notice;
        ErasedVersions.parse(notice.dataText())
                .forEach(range -> versions.add(new Versions(range.first(), range.last())));
    }

    /// {@return the stream whose events were erased}
    public String stream() {
        return StreamId.of(notice).stream();
    }

    /// {@return the partition key of the stream whose events were erased}
    public String partitionKey() {
        return notice.partitionKey();
    }

    /// {@return the erased versions, in their order}
    public List<Versions> versions() {
        return List.copyOf(versions);
    }

    /// {@return whether the given version of the stream is among the erased ones}
    public boolean contains(long version) {
        return versions.stream()
                .anyMatch(range -> range.first() <= version && version <= range.last());
    }

    /// {@return the notice as it is stored}
    public RecordedEvent recorded() {
        return notice;
    }

    @Override
    public String toString() {
        return stream() + " " + versions;
    }
}
