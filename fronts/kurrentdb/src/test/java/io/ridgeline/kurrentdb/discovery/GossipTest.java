package io.ridgeline.kurrentdb.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GossipTest {
    @ParameterizedTest
    @CsvSource({
        "db1:8080,       '',         db1:8080",
        "localhost:9001, db1:8080,   localhost:9001",
        "localhost:8080, db1:8080,   localhost:8080",
        "127.0.0.1:8080, proxy:443,  proxy:443",
        "db1:8080,       proxy:8080, proxy:8080",
        "n1:8080,        localhost:8081, n1:8080",
        "127.0.0.1:8080, localhost:8082, localhost:8082",
        "upstream,       proxy:443,  proxy:443"
    })
    void aNodeNamesTheAddressThatWasUsedUnlessItMayBeAnUpstream(
            String authority, String advertised, String named) {
        assertThat(Gossip.ownEndPoint(authority, advertised, 8080))
                .isEqualTo(Gossip.endPointOf(named));
    }
}
