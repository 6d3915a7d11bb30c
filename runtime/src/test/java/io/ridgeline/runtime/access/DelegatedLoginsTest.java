package io.ridgeline.runtime.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.spi.transport.Credentials;
import io.ridgeline.spi.transport.TransportIdentity;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class DelegatedLoginsTest {
    private static final X500Principal OLGA = new X500Principal("CN=olga,O=Example");

    private Instant now = Instant.EPOCH;

    /// Signs with a readable text, which binds identity, purpose and message as a signature does.
    private record Keys(String name) implements Credentials {
        @Override
        public TransportIdentity self() {
            return new TransportIdentity(name, List.of());
        }

        @Override
        public byte[] sign(String purpose, byte[] message) {
            return (name + purpose + Arrays.toString(message)).getBytes(StandardCharsets.UTF_8);
        }

        @Override
        public boolean verify(String identity, String purpose, byte[] message, byte[] signature) {
            return Arrays.equals(new Keys(identity).sign(purpose, message), signature);
        }

        @Override
        public boolean canReach(String identity, String address) {
            return true;
        }
    }

    private DelegatedLogins node(String cluster, @Nullable Keys keys) {
        return new DelegatedLogins(cluster, keys, Set.of("n1", "n2")::contains, () -> now);
    }

    @Test
    void onlyMembersOfTheSameClusterCanVouch() {
        DelegatedLogins verifier = node("c", new Keys("n1"));
        assertThat(verifier.verify(node("c", new Keys("n2")).issue(OLGA))).contains(OLGA);
        assertThat(verifier.verify(node("c", new Keys("stranger")).issue(OLGA))).isEmpty();
        assertThat(verifier.verify(node("other", new Keys("n2")).issue(OLGA))).isEmpty();
    }

    @Test
    void withoutIdentitiesOnlyTheIssuerAcceptsAToken() {
        DelegatedLogins issuer = node("c", null);
        assertThat(issuer.verify(issuer.issue(OLGA))).contains(OLGA);
        assertThat(node("c", null).verify(issuer.issue(OLGA))).isEmpty();
    }

    @Test
    void changedMalformedAndExpiredTokensAreRefused() {
        for (DelegatedLogins node : List.of(node("c", null), node("c", new Keys("n1")))) {
            String token = node.issue(OLGA);
            String forged =
                    node.issue(new X500Principal("CN=root"))
                            .replaceFirst(":[^:]*$", token.substring(token.lastIndexOf(':')));
            assertThat(List.of(forged, "node:", "node::", "node:!:!"))
                    .allMatch(each -> node.verify(each).isEmpty());
            now = now.plus(Duration.ofMinutes(5));
            assertThat(node.verify(token)).isEmpty();
        }
    }
}
