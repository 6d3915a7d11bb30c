package io.ridgeline.topology.gossip;

import io.ridgeline.spi.transport.Credentials;
import io.ridgeline.spi.transport.TransportIdentity;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/// A random identity, whose signature is a hash of the identity, the purpose and the message. Both
/// are as long as those of Ed25519, whose arithmetic would take nearly all the time of the tests.
/// Valid addresses are `somewhere:port`.
final class TestCredentials implements Credentials {
    private static final int IDENTITY_BYTES = 44;

    private final String identity;
    private final String address;

    TestCredentials(String address) {
        this.address = address;
        byte[] key = new byte[IDENTITY_BYTES];
        ThreadLocalRandom.current().nextBytes(key);
        identity = Base64.getEncoder().encodeToString(key);
    }

    String identity() {
        return identity;
    }

    @Override
    public TransportIdentity self() {
        return new TransportIdentity(identity, List.of(address));
    }

    @Override
    public byte[] sign(String purpose, byte[] message) {
        return signature(identity, purpose, message);
    }

    @Override
    public boolean verify(String signer, String purpose, byte[] message, byte[] signature) {
        return Arrays.equals(signature, signature(signer, purpose, message));
    }

    private static byte[] signature(String signer, String purpose, byte[] message) {
        try {
            MessageDigest digest = MessageDigest.getInstance("SHA-512");
            digest.update((signer + '\0' + purpose + '\0').getBytes(StandardCharsets.UTF_8));
            return digest.digest(message);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public boolean canReach(String identity, String address) {
        return address.matches("somewhere:[1-9][0-9]*");
    }
}
