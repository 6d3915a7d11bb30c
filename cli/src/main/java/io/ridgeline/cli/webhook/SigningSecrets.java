package io.ridgeline.cli.webhook;

import io.ridgeline.cli.command.InputFiles;
import io.ridgeline.input.SystemErrors;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.StringJoiner;
import java.util.function.Consumer;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/// The secrets in a file, which is read again for each signature. No error quotes its content.
/// Thread-safe.
public final class SigningSecrets {
    /// The usual beginning of a secret.
    public static final String PREFIX = "whsec_";

    private static final String ALGORITHM = "HmacSHA256";
    private static final int BYTES_MIN = 24;
    private static final int SECRETS_MAX = 10;

    private final Path file;
    private final Consumer<String> warnings;

    /// A pipe can be read only once.
    private final boolean isRereadable;

    /// The content of the file from which the keys come.
    private byte[] content;

    /// Initialized, and only ever copied.
    private List<Mac> keys;

    private String lastProblem = "";

    /// @param warnings gets each new problem of the file, after which the secrets stay as they are
    /// @throws IOException if the file cannot be used now
    public SigningSecrets(Path file, Consumer<String> warnings) throws IOException {
        this.file = file;
        this.warnings = warnings;
        isRereadable = Files.isRegularFile(file);
        content = InputFiles.bytes(file);
        keys = parse(file, content);
    }

    /// {@return the header `webhook-signature`, with a signature for each secret}
    String sign(String id, long timestamp, byte[] body) {
        StringJoiner signatures = new StringJoiner(" ");
        try {
            for (Mac key : currentKeys()) {
                Mac mac = (Mac) key.clone();
                mac.update((id + "." + timestamp + ".").getBytes(StandardCharsets.UTF_8));
                signatures.add("v1," + Base64.getEncoder().encodeToString(mac.doFinal(body)));
            }
        } catch (CloneNotSupportedException e) {
            throw new IllegalStateException(e);
        }
        return signatures.toString();
    }

    private synchronized List<Mac> currentKeys() {
        try {
            byte[] current = isRereadable ? InputFiles.bytes(file) : content;
            if (!Arrays.equals(current, content)) {
                keys = parse(file, current);
                content = current;
            }
            lastProblem = "";
        } catch (IOException e) {
            String problem = SystemErrors.describe(e);
            if (!problem.equals(lastProblem)) {
                warnings.accept("signing with the previous secrets: " + problem);
            }
            lastProblem = problem;
        }
        return keys;
    }

    private static List<Mac> parse(Path file, byte[] content) throws IOException {
        List<Mac> keys = new ArrayList<>();
        for (String line : InputFiles.text(file, content).lines().map(String::strip).toList()) {
            if (!line.isEmpty() && !line.startsWith("#")) {
                keys.add(decode(file, "secret " + (keys.size() + 1), line));
            }
        }
        if (keys.isEmpty() || keys.size() > SECRETS_MAX) {
            throw invalid(
                    file, "has %d secrets, expected 1 to %d".formatted(keys.size(), SECRETS_MAX));
        }
        return keys;
    }

    private static Mac decode(Path file, String name, String line) throws IOException {
        if (line.startsWith("whsk_") || line.startsWith("whpk_")) {
            throw invalid(file, name + " is an asymmetric key, which is not supported");
        }
        byte[] key;
        try {
            key =
                    Base64.getDecoder()
                            .decode(line.substring(line.startsWith(PREFIX) ? PREFIX.length() : 0));
        } catch (IllegalArgumentException _) {
            throw invalid(file, name + " is not valid Base64 on a line of its own, without quotes");
        }
        if (key.length < BYTES_MIN) {
            throw invalid(
                    file,
                    "%s has %d bytes, expected at least %d on one line"
                            .formatted(name, key.length, BYTES_MIN));
        }
        try {
            Mac mac = Mac.getInstance(ALGORITHM);
            mac.init(new SecretKeySpec(key, ALGORITHM));
            return mac;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    private static IOException invalid(Path file, String cause) {
        return new FileSystemException(
                file.toString(),
                null,
                cause + "; create one with: echo whsec_$(openssl rand -base64 32)");
    }
}
