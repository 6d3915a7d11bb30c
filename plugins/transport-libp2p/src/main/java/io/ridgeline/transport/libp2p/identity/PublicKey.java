package io.ridgeline.transport.libp2p.identity;

import io.ridgeline.transport.libp2p.multiformats.MalformedException;
import io.ridgeline.transport.libp2p.multiformats.PeerId;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.KeyFactory;
import java.security.Signature;
import java.security.SignatureException;
import java.security.spec.X509EncodedKeySpec;
import java.util.Arrays;
import java.util.HexFormat;

/// The public key of a peer's identity. Supports Ed25519 only, which every libp2p implementation
/// has; a single key type leaves less room for mistakes.
public final class PublicKey {
    static final int RAW_BYTES = 32;

    private static final byte[] X509_PREFIX = HexFormat.of().parseHex("302a300506032b6570032100");

    private final byte[] raw;
    private final java.security.PublicKey key;

    private PublicKey(byte[] raw) {
        this.raw = raw;
        byte[] encoded = Arrays.copyOf(X509_PREFIX, X509_PREFIX.length + RAW_BYTES);
        System.arraycopy(raw, 0, encoded, X509_PREFIX.length, RAW_BYTES);
        try {
            this.key =
                    KeyFactory.getInstance("Ed25519")
                            .generatePublic(new X509EncodedKeySpec(encoded));
        } catch (GeneralSecurityException e) {
            throw new MalformedException("invalid Ed25519 public key", e);
        }
    }

    /// {@return the key with these 32 bytes}
    static PublicKey ofRaw(byte[] raw) {
        if (raw.length != RAW_BYTES) {
            throw new MalformedException("invalid Ed25519 public key of " + raw.length + " bytes");
        }
        return new PublicKey(raw.clone());
    }

    /// {@return the key in a libp2p `PublicKey` message}
    ///
    /// @throws MalformedException if the message is invalid or has another key type
    public static PublicKey decode(byte[] message) {
        PublicKey key = ofRaw(KeyMessage.decode(message, "public"));
        // The PeerId contains these bytes, so a second encoding would be a second identity.
        if (!Arrays.equals(key.encode(), message)) {
            throw new MalformedException("the public key is not in its canonical encoding");
        }
        return key;
    }

    /// {@return the libp2p `PublicKey` message}
    public byte[] encode() {
        return KeyMessage.encode(raw);
    }

    byte[] raw() {
        return raw.clone();
    }

    /// {@return the PeerId of this key}
    public PeerId peerId() {
        return PeerId.ofPublicKey(encode());
    }

    /// {@return whether the signature is valid; false for malformed signatures and keys, too}
    public boolean verify(byte[] message, byte[] signature) {
        try {
            Signature verifier = Signature.getInstance("Ed25519");
            verifier.initVerify(key);
            verifier.update(message);
            return verifier.verify(signature);
        } catch (SignatureException | InvalidKeyException e) {
            // Thrown for a wrong length, a non-canonical s, or a key that is not a point of the
            // curve.
            return false;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has Ed25519", e);
        }
    }
}
