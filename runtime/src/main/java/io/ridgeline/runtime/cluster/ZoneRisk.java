package io.ridgeline.runtime.cluster;

import io.ridgeline.spi.quorum.Quorum;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/// Finds replicas that are in several zones, but are not safe against the loss of one.
///
/// No zone may have a write quorum to itself. Among three or more zones, the others must also have
/// a quorum. With two, that is impossible for both. Nodes without a zone count as one zone.
public final class ZoneRisk {
    private ZoneRisk() {}

    /// {@return what the loss of a zone would do; empty if the replicas are safe, or if nothing
    /// suggests that they are}
    ///
    /// @param replicas the zone of each replica
    /// @param nodes the zone of each node
    public static Optional<String> of(
            List<String> replicas, int write, int takeover, Collection<String> nodes) {
        int zones = Set.copyOf(nodes).size();
        if (zones < 2 || replicas.size() < 2) {
            return Optional.empty();
        }
        String largest =
                Collections.max(
                        new TreeSet<>(replicas),
                        Comparator.comparingInt(zone -> Collections.frequency(replicas, zone)));
        int count = Collections.frequency(replicas, largest);
        String share =
                "%d of %d replicas are %s"
                        .formatted(
                                count,
                                replicas.size(),
                                largest.isEmpty()
                                        ? "on nodes without a zone"
                                        : "in zone " + largest);
        if (count >= write) {
            return Optional.of(share + ", so its loss can lose acknowledged writes");
        }
        return zones > 2 && replicas.size() - count < Math.max(write, takeover)
                ? Optional.of(share + ", so its loss stops writes")
                : Optional.empty();
    }

    /// {@return the risk for some replicas with majority quorums that are spread as evenly as the
    /// nodes allow}
    ///
    /// @param nodes the zone of each node
    public static Optional<String> ofSpread(int count, Collection<String> nodes) {
        List<String> free = new ArrayList<>(nodes);
        Collections.sort(free);
        List<String> replicas = new ArrayList<>();
        while (replicas.size() < count && !free.isEmpty()) {
            String next =
                    Collections.min(
                            free,
                            Comparator.comparingInt(zone -> Collections.frequency(replicas, zone)));
            free.remove(next);
            replicas.add(next);
        }
        Quorum quorum = Quorum.forWrite(replicas.size(), replicas.size() / 2 + 1);
        return of(replicas, quorum.write(), quorum.takeover(), nodes);
    }
}
