package io.ridgeline.cli.backup;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Optional;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.Mac;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/// The key of an encrypted folder. It encrypts with AES-256-GCM and a random nonce, which is safe
/// for 2³² files (NIST SP 800-38D, section 8.3). Thread-safe.
final class BackupKey {
    static final int ID_BYTES = 8;
    private static final int KEY_BYTES = 32;
    private static final int NONCE_BYTES = 12;
    private static final int TAG_BYTES = 16;

    private final SecureRandom random = new SecureRandom();
    private final SecretKeySpec cipherKey;
    private final byte[] id;

    private BackupKey(byte[] secret) {
        cipherKey = new SecretKeySpec(expand(secret, "ridgeline backup cipher"), "AES");
        id = Arrays.copyOf(expand(secret, "ridgeline backup key id"), ID_BYTES);
    }

    /// {@return the key with 32 bytes in Base64 or hexadecimal digits; empty for any other text}
    static Optional<BackupKey> parse(String text) {
        String digits = text.replaceAll("[\\s\\uFEFF]", "");
        try {
            byte[] secret =
                    digits.length() == 2 * KEY_BYTES
                            ? HexFormat.of().parseHex(digits)
                            : Base64.getDecoder()
                                    .decode(digits.replace('-', '+').replace('_', '/'));
            return secret.length == KEY_BYTES
                    ? Optional.of(new BackupKey(secret))
                    : Optional.empty();
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    /// HKDF-Expand with SHA-256, for one block (RFC 5869, section 2.3).
    private static byte[] expand(byte[] secret, String info) {
        try {
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(secret, "HmacSHA256"));
            mac.update(info.getBytes(StandardCharsets.US_ASCII));
            return mac.doFinal(new byte[] {1});
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    /// {@return the public id of the key, which tells a wrong key from damage}
    byte[] id() {
        return id.clone();
    }

    /// {@return the nonce, the ciphertext and the tag}
    byte[] encrypt(ByteBuffer plain, byte[] associatedData) {
        byte[] nonce = new byte[NONCE_BYTES];
        random.nextBytes(nonce);
        ByteBuffer sealed =
                ByteBuffer.allocate(NONCE_BYTES + plain.remaining() + TAG_BYTES).put(nonce);
        try {
            cipher(Cipher.ENCRYPT_MODE, nonce, associatedData).doFinal(plain, sealed);
            return sealed.array();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    /// {@return the plaintext; empty if the input or the associated data has changed}
    Optional<ByteBuffer> decrypt(ByteBuffer sealed, byte[] associatedData) {
        if (sealed.remaining() < NONCE_BYTES + TAG_BYTES) {
            return Optional.empty();
        }
        byte[] nonce = new byte[NONCE_BYTES];
        sealed.get(nonce);
        ByteBuffer plain = ByteBuffer.allocate(sealed.remaining());
        try {
            cipher(Cipher.DECRYPT_MODE, nonce, associatedData).doFinal(sealed, plain);
            return Optional.of(plain.flip());
        } catch (AEADBadTagException _) {
            return Optional.empty();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    private Cipher cipher(int mode, byte[] nonce, byte[] associatedData)
            throws GeneralSecurityException {
        Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
        cipher.init(mode, cipherKey, new GCMParameterSpec(8 * TAG_BYTES, nonce));
        cipher.updateAAD(associatedData);
        return cipher;
    }
}
