package io.ridgeline.cli.backup;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ridgeline.cli.backup.BackupException.Code;
import io.ridgeline.cli.backup.FileCodec.Format;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class FileCodecTest {
    private static final String PATH = "backup-000001/manifest";
    private static final byte[] TEXT = "a secret of some length, ".repeat(200).getBytes(UTF_8);

    private final FileCodec plain = new FileCodec(null);
    private final FileCodec encrypting = new FileCodec(key("fb"));

    static BackupKey key(String hexByte) {
        return BackupKey.parse(hexByte.repeat(32)).orElseThrow();
    }

    private static ByteBuffer read(FileCodec codec, String path, byte[] file) {
        FileCodec.requireIntact(path, file);
        return codec.decode(path, file);
    }

    private static void assertFails(Code code, FileCodec codec, String path, byte[] file) {
        assertThatThrownBy(() -> read(codec, path, file))
                .isInstanceOfSatisfying(
                        BackupException.class, e -> assertThat(e.code()).isEqualTo(code));
    }

    @Test
    void everyMessageIsReadAsItWasWritten() {
        byte[] noise = new byte[(5 << 20) + 1];
        new Random(1).nextBytes(noise);
        for (byte[] message : List.of(new byte[0], new byte[1], TEXT, noise, new byte[9 << 20])) {
            for (FileCodec codec : List.of(plain, encrypting)) {
                for (Format format : Format.values()) {
                    assertThat(read(codec, PATH, codec.encode(PATH, message, format)))
                            .isEqualTo(ByteBuffer.wrap(message));
                }
            }
        }
    }

    @Test
    void onlyTheFirstFormatWithoutAKeyIsNotCompressed() {
        assertThat(new String(plain.encode(PATH, TEXT, Format.FIRST), ISO_8859_1))
                .startsWith("ridgeline backup 1\n" + new String(TEXT, UTF_8))
                .hasSize(19 + TEXT.length + 32);
        assertThat(plain.encode(PATH, TEXT, Format.COMPRESSED)).hasSizeLessThan(200);
        for (Format format : Format.values()) {
            byte[] file = encrypting.encode(PATH, TEXT, format);
            assertThat(new String(file, ISO_8859_1))
                    .startsWith("ridgeline backup 2\n")
                    .doesNotContain("secret")
                    .hasSizeLessThan(200);
            assertThat(encrypting.encode(PATH, TEXT, format))
                    .as("the nonce differs")
                    .isNotEqualTo(file);
        }
    }

    @Test
    void aMissingKeyAWrongKeyAndDamageAreDifferentErrors() {
        byte[] file = encrypting.encode(PATH, TEXT, Format.COMPRESSED);
        assertFails(Code.BACKUP_KEY_MISSING, plain, PATH, file);
        assertFails(Code.BACKUP_KEY_WRONG, new FileCodec(key("02")), PATH, file);
        assertFails(Code.BACKUP_DAMAGED, encrypting, "backup-000002/manifest", file);
        for (int i = 0; i < file.length; i++) {
            byte[] changed = file.clone();
            changed[i] ^= 1;
            assertFails(Code.BACKUP_DAMAGED, encrypting, PATH, changed);
            assertFails(Code.BACKUP_DAMAGED, encrypting, PATH, Arrays.copyOf(file, i));
        }
        for (Format format : Format.values()) {
            assertFails(
                    Code.BACKUP_NOT_ENCRYPTED, encrypting, PATH, plain.encode(PATH, TEXT, format));
        }
    }

    @Test
    void aChangeIsFoundEvenIfTheChecksumWasAdapted() {
        byte[] file = encrypting.encode(PATH, TEXT, Format.COMPRESSED);
        int end = file.length - 32;
        for (int i = 0; i < end; i++) {
            byte[] changed = file.clone();
            changed[i] ^= 1;
            System.arraycopy(FileCodec.hash(changed, end), 0, changed, end, 32);
            assertThatThrownBy(() -> read(encrypting, PATH, changed))
                    .isInstanceOf(BackupException.class);
        }
    }

    @Test
    void aKeyHasSeveralForms() {
        byte[] secret = new byte[32];
        Arrays.fill(secret, (byte) 0xfb);
        String base64 = Base64.getEncoder().encodeToString(secret);
        assertThat(
                        List.of(
                                base64,
                                "\uFEFF" + base64 + "\r\n",
                                Base64.getUrlEncoder().withoutPadding().encodeToString(secret),
                                "FB".repeat(30) + "\nFBFB\n"))
                .allSatisfy(form ->
                        assertThat(BackupKey.parse(form).orElseThrow().id())
                                .isEqualTo(key("fb").id()));
        assertThat(List.of("", "a passphrase", "fb".repeat(16), "zz".repeat(32), base64 + base64))
                .allSatisfy(text -> assertThat(BackupKey.parse(text)).isEmpty());
    }
}
