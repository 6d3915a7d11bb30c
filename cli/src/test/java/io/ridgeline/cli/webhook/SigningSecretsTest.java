package io.ridgeline.cli.webhook;

import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SigningSecretsTest {
    private static final String KEY = "YWJjZGVmZ2hpamtsbW5vcHFyc3R1dnd4eQ";

    /// From `openssl dgst -sha256 -hmac abcdefghijklmnopqrstuvwxy`.
    private static final String SIGNATURE = "v1,CttjEVCVn7s+udelp0e+3bL7cT68Rhu+AvcGvHAJZvM=";

    private final List<String> warnings = new ArrayList<>();

    @TempDir Path folder;

    private Path write(byte[] content) throws IOException {
        return Files.write(folder.resolve("secret"), content);
    }

    private SigningSecrets read(String content) throws IOException {
        return new SigningSecrets(write(content.getBytes(UTF_8)), warnings::add);
    }

    private static String sign(SigningSecrets secrets) {
        return secrets.sign("msg_1", 7, "{}".getBytes(UTF_8));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "whsec_%s==",
                "%s==\n",
                "%s",
                "\uFEFFwhsec_%s==\r\n",
                "# new\r\n\r\n  whsec_%s \r\n"
            })
    void aSecretIsReadAsPeopleSaveIt(String form) throws IOException {
        String text = form.replace("%s", KEY);

        assertThat(sign(read(text))).isEqualTo(SIGNATURE);
        assertThat(sign(new SigningSecrets(write(text.getBytes(UTF_16LE)), warnings::add)))
                .isEqualTo(SIGNATURE);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    ''                | has 0 secrets
                    '# none'          | has 0 secrets
                    whsec_            | secret 1 has 0 bytes
                    whsec_YWJjZGVm    | secret 1 has 6 bytes, expected at least 24
                    %s~YWJjZGVm       | secret 2 has 6 bytes
                    "whsec_%s"        | secret 1 is not valid Base64
                    SECRET=whsec_%s   | secret 1 is not valid Base64
                    whsk_%s           | asymmetric
                    """)
    void anErrorNamesTheFileAndTheCauseButNoSecret(String form, String cause) {
        assertThatThrownBy(() -> read(form.replace("%s", KEY).replace('~', '\n')))
                .hasMessageContainingAll(folder.toString(), cause)
                .hasMessageNotContaining("YWJj");
    }

    @Test
    void aBrokenFileKeepsTheSecretsAndIsReportedOnce() throws IOException {
        SigningSecrets secrets = read(KEY);

        Files.delete(write(new byte[0]));
        assertThat(List.of(sign(secrets), sign(secrets))).containsOnly(SIGNATURE);
        write(new byte[0]);
        assertThat(List.of(sign(secrets), sign(secrets))).containsOnly(SIGNATURE);
        write((KEY + "\n" + KEY).getBytes(UTF_8));

        assertThat(sign(secrets)).isEqualTo(SIGNATURE + " " + SIGNATURE);
        assertThat(warnings)
                .satisfiesExactly(
                        first -> assertThat(first).contains("previous secrets", "no such file"),
                        second -> assertThat(second).contains("has 0 secrets"));
    }
}
