package io.ridgeline.runtime.rank;

import io.ridgeline.api.v1.Filter;
import io.ridgeline.runtime.access.CallAccess;
import io.ridgeline.runtime.access.Permission;
import io.ridgeline.runtime.refusal.RefusedException;

/// Events that are numbered from 0 in the cluster order. Deleted ones count, too.
public sealed interface RankedEvents {
    /// {@return the filter that selects them}
    Filter filter();

    /// Checks that a caller sees all of them, since it would count others otherwise.
    ///
    /// @throws RefusedException if not
    void requireReadable(CallAccess access);

    /// {@return a text that differs from that of all other events} Stored marks depend on it.
    String identity();

    /// The events of all streams whose names begin with a prefix.
    record OfStreams(String prefix) implements RankedEvents {
        @Override
        public Filter filter() {
            // Stored marks count the events of processes.
            return Filter.newBuilder().addStreamPrefixes(prefix).setProcessStreams(true).build();
        }

        @Override
        public void requireReadable(CallAccess access) {
            access.require(Permission.READ, "Read");
            access.requireStream(prefix);
        }

        @Override
        public String identity() {
            return "prefix " + prefix;
        }
    }

    /// The events of a type.
    record OfType(String type) implements RankedEvents {
        @Override
        public Filter filter() {
            return Filter.newBuilder().addTypes(type).build();
        }

        @Override
        public void requireReadable(CallAccess access) {
            access.require(Permission.READ, "Read");
            access.requireAllStreamsFor("$et-" + type);
        }

        @Override
        public String identity() {
            return "type " + type;
        }
    }
}
