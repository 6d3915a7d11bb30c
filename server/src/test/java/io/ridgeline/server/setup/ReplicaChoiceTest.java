package io.ridgeline.server.setup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ridgeline.server.command.UsageException;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReplicaChoiceTest {
    private static final String KEY = "ridgeline.replicas";

    /// @param zones a letter for each host, or a dash for one without a zone
    /// @return the value of the key afterwards; empty if it is not set
    private static String choose(String zones, String given) {
        List<String> hosts = new ArrayList<>();
        zones.chars()
                .forEach(zone ->
                        hosts.add(
                                "n%1$d=h%1$d".formatted(hosts.size())
                                        + (zone == '-' ? "" : "/" + (char) zone)));
        SortedMap<String, String> shared = new TreeMap<>();
        if (!given.isEmpty()) {
            shared.put(KEY, given);
        }
        String _ = ReplicaChoice.addForZones(Host.parseAll(String.join(",", hosts)), shared);
        return shared.getOrDefault(KEY, "");
    }

    @ParameterizedTest
    @CsvSource({
        "---, '', ''",
        "aaa, '', ''",
        "abc, '', ''",
        "aabbc, 5, 5",
        "aabb, '', 4",
        "aaabb, '', 4"
    })
    void theZonesDecideTheNumberOfReplicas(String zones, String given, String chosen) {
        assertThat(choose(zones, given)).isEqualTo(chosen);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "aab   | '' | two zones need two nodes in each",
                "aaab  | '' | 3 of 4 replicas are in zone a, so its loss can lose acknowledged writes",
                "aabb  | 3  | 2 of 3 replicas are in zone a, so its loss can lose acknowledged writes",
                "aabc  | 4  | 2 of 4 replicas are in zone a, so its loss stops writes",
                "aabb  | 2  | ridgeline.replicas=2 is too few for zones",
                "ab-   | '' | node n2 has no zone"
            })
    void zonesThatOnlyLookSafeAreRefused(String zones, String given, String message) {
        assertThatThrownBy(() -> choose(zones, given))
                .isInstanceOf(UsageException.class)
                .hasMessageContaining(message);
    }
}
