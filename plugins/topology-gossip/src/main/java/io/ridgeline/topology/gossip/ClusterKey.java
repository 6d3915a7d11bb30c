package io.ridgeline.topology.gossip;

import io.ridgeline.spi.config.ConfigFiles;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.EnumSet;
import java.util.Set;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/// The secret that all nodes of a cluster share. It authenticates their datagrams. Confined to the
/// gossip thread.
final class ClusterKey {
    /// The size of an HMAC.
    static final int HMAC_BYTES = 32;

    private static final int KEY_BYTES_MIN = 32;
    private static final int FILE_BYTES_MAX = 4_096;
    private static final String ALGORITHM = "HmacSHA256";
    private static final Set<PosixFilePermission> OWNER_ONLY =
            EnumSet.of(PosixFilePermission.OWNER_READ, PosixFilePermission.OWNER_WRITE);

    /// Kubernetes and systemd provide secrets as files that belong to root, and give the service
    /// access through a group.
    private static final Set<PosixFilePermission> ROOT_AND_GROUP =
            EnumSet.of(
                    PosixFilePermission.OWNER_READ,
                    PosixFilePermission.OWNER_WRITE,
                    PosixFilePermission.GROUP_READ);

    private final Mac mac;

    ClusterKey(byte[] key) {
        if (key.length < KEY_BYTES_MIN) {
            throw new IllegalArgumentException(
                    "a cluster key of "
                            + key.length
                            + " bytes, expected at least "
                            + KEY_BYTES_MIN);
        }
        try {
            mac = Mac.getInstance(ALGORITHM);
            mac.init(new SecretKeySpec(key, ALGORITHM));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has " + ALGORITHM, e);
        }
    }

    /// {@return the key in a file}
    ///
    /// @throws IOException with a reason for the operator if the file cannot be used
    static ClusterKey load(Path file) throws IOException {
        if (!Files.isRegularFile(file)) {
            throw new IOException("no such file");
        }
        if (Files.getFileAttributeView(file, PosixFileAttributeView.class) != null) {
            Set<PosixFilePermission> found = ConfigFiles.secretPermissions(file);
            boolean isOfRoot = Files.getAttribute(file, "unix:uid").equals(0);
            if (!(isOfRoot ? ROOT_AND_GROUP : OWNER_ONLY).containsAll(found)) {
                throw new IOException(
                        "it has permissions "
                                + PosixFilePermissions.toString(found)
                                + ", expected rw-------, or rw-r----- if it belongs to root: its"
                                + " readers could send gossip as a node of the cluster");
            }
        }
        if (Files.size(file) > FILE_BYTES_MAX) {
            throw new IOException("it is longer than " + FILE_BYTES_MAX + " bytes");
        }
        try {
            String text = ConfigFiles.readText(file);
            // OpenSSL breaks a long key into lines.
            return new ClusterKey(Base64.getDecoder().decode(text.replaceAll("\\s", "")));
        } catch (IllegalArgumentException | CharacterCodingException e) {
            throw new IOException(
                    "it does not contain at least "
                            + KEY_BYTES_MIN
                            + " bytes in base64; create it with: openssl rand -base64 32",
                    e);
        }
    }

    /// {@return the HMAC of the first `length` bytes}
    byte[] hmac(byte[] bytes, int length) {
        mac.update(bytes, 0, length);
        return mac.doFinal();
    }

    /// {@return whether the HMAC of the first `length` bytes follows them; compares in constant
    /// time}
    boolean isAuthentic(byte[] bytes, int length) {
        byte[] found = new byte[HMAC_BYTES];
        System.arraycopy(bytes, length, found, 0, HMAC_BYTES);
        return MessageDigest.isEqual(found, hmac(bytes, length));
    }
}
