package io.ridgeline.server.setup;

import io.ridgeline.runtime.cluster.ZoneRisk;
import io.ridgeline.server.command.UsageException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;

/// Chooses the number of replicas of `cluster init` from the zones of its hosts.
final class ReplicaChoice {
    private static final String KEY = "ridgeline.replicas";
    private static final int DEFAULT = 3;

    /// Two in each zone, so that a write quorum of three reaches both.
    private static final int IN_TWO_ZONES = 4;

    private ReplicaChoice() {}

    /// Adds the number of replicas that suits the zones to the keys of all nodes.
    ///
    /// @return the choice and its consequence, for people; empty without zones
    /// @throws UsageException if the cluster would not be safe against the loss of a zone
    static String addForZones(List<Host> hosts, SortedMap<String, String> shared) {
        List<String> zones = hosts.stream().map(Host::zone).toList();
        int count = Set.copyOf(zones).size();
        if (count < 2) {
            return "";
        } else if (zones.contains("")) {
            throw new UsageException(
                    "node %s has no zone; give all nodes one, or none"
                            .formatted(hosts.get(zones.indexOf("")).node()));
        } else if (count == 2) {
            if (hosts.size() < IN_TWO_ZONES) {
                throw new UsageException(
                        "two zones need two nodes in each; add nodes or a third zone, or leave the zones out");
            }
            requireDefault(shared, "ridgeline.quorum.type", "majority");
            requireDefault(shared, "ridgeline.quorum.adapt", "off");
            shared.putIfAbsent(KEY, Integer.toString(IN_TWO_ZONES));
        }
        String given = shared.getOrDefault(KEY, Integer.toString(DEFAULT)).strip();
        if (!given.matches("[1-9][0-9]?")) {
            // The check of the configuration names the mistake.
            return "";
        }
        int replicas = Math.min(Integer.parseInt(given), hosts.size());
        ZoneRisk.ofSpread(replicas, zones)
                .or(() ->
                        replicas < DEFAULT
                                ? Optional.of(KEY + "=" + given + " is too few for zones")
                                : Optional.empty())
                .ifPresent(risk -> {
                    throw new UsageException(
                            risk
                                    + "; use four replicas with two nodes in each of two zones, or three in three zones");
                });
        return """
        Each partition will have %d replicas, spread over %d zones. Once the cluster runs, name the zone of your applications:
          ridgeline balance --prefer-zone %s
        """
                .formatted(replicas, count, zones.getFirst());
    }

    private static void requireDefault(SortedMap<String, String> shared, String key, String value) {
        if (!shared.getOrDefault(key, value).strip().equals(value)) {
            throw new UsageException(
                    "with two zones, %s must be %s, so that every write reaches both"
                            .formatted(key, value));
        }
    }
}
