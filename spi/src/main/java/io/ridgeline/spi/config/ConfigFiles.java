package io.ridgeline.spi.config;

import static java.nio.file.attribute.PosixFilePermission.GROUP_READ;
import static java.nio.file.attribute.PosixFilePermission.GROUP_WRITE;
import static java.nio.file.attribute.PosixFilePermission.OWNER_READ;
import static java.nio.file.attribute.PosixFilePermission.OWNER_WRITE;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Set;

/// Reads the files that configure a node, as editors save them and as orchestrators mount them. All
/// methods block, and any thread may call them.
public final class ConfigFiles {
    private static final String BYTE_ORDER_MARK = "\uFEFF";
    private static final Set<PosixFilePermission> SHARED_WITH_GROUP =
            Set.of(OWNER_READ, OWNER_WRITE, GROUP_READ, GROUP_WRITE);

    private ConfigFiles() {}

    /// {@return the text of a file in UTF-8 or UTF-16, without byte order marks} A file that was
    /// joined from several can have more than one.
    ///
    /// @throws CharacterCodingException if the file has another encoding
    public static String readText(Path file) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        String text = charset(bytes).newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
        return text.replace(BYTE_ORDER_MARK, "");
    }

    /// {@return the encoding of a file's content} That is UTF-16 if it begins with such a byte
    /// order mark, as Windows PowerShell writes it, and UTF-8 otherwise.
    public static Charset charset(byte[] bytes) {
        int mark = bytes.length < 2 ? 0 : Short.toUnsignedInt(ByteBuffer.wrap(bytes).getShort());
        return switch (mark) {
            case 0xFFFE -> StandardCharsets.UTF_16LE;
            case 0xFEFF -> StandardCharsets.UTF_16BE;
            default -> StandardCharsets.UTF_8;
        };
    }

    /// {@return the permissions of a file with a secret, for the caller to check}
    ///
    /// Whenever Kubernetes mounts a volume with `fsGroup`, it lets the group read and write all
    /// files. If a file has exactly those permissions, this method first takes them from the group,
    /// where it may.
    ///
    /// @throws UnsupportedOperationException if the file system has no POSIX permissions
    public static Set<PosixFilePermission> secretPermissions(Path file) throws IOException {
        if (Files.getPosixFilePermissions(file).equals(SHARED_WITH_GROUP)) {
            try {
                Files.setPosixFilePermissions(file, Set.of(OWNER_READ, OWNER_WRITE));
            } catch (FileSystemException _) {
                // The file is read-only or belongs to another user, so the caller refuses it.
            }
        }
        return Files.getPosixFilePermissions(file);
    }
}
