package io.ridgeline.client;

import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A client's settings for the metadata of commands.
record MetadataSource(@Nullable MetadataProvider provider, Set<String> propagated) {
    /// {@return the members for the events of a command on this thread} Without fields there are
    /// none, so plain events stay as they are.
    ///
    /// @param own the fields of the single command
    AddedMetadata forCommand(AddedMetadata own) {
        CurrentCause current = CurrentCause.ofThread();
        RecordedEvent cause = current.event;
        Map<String, String> provided =
                provider == null || cause != null || current.isHandling
                        ? Map.of()
                        : provider.metadata();
        AddedMetadata added = own.orElse(AddedMetadata.of(provided, propagated));
        boolean inherits = cause != null && !Correlation.propagatedFields(cause).isEmpty();
        return inherits || !added.equals(AddedMetadata.NONE)
                ? added.orElse(Correlation.current())
                : AddedMetadata.NONE;
    }
}
