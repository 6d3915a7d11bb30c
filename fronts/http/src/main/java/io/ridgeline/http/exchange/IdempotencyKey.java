package io.ridgeline.http.exchange;

import java.util.Optional;

/// The header with which a client makes a request safe to repeat.
public final class IdempotencyKey {
    /// Its name.
    public static final String HEADER = "Idempotency-Key";

    private static final int CHARS_MAX = 255;

    private IdempotencyKey() {}

    /// {@return the key of a request}
    ///
    /// @throws Problem if it is empty or too long
    public static Optional<String> of(Exchange exchange) {
        return exchange.header(HEADER).map(IdempotencyKey::unquote);
    }

    /// The draft of the IETF has the key in quotes, and most APIs do not.
    private static String unquote(String value) {
        String key =
                value.length() > 1 && value.startsWith("\"") && value.endsWith("\"")
                        ? value.substring(1, value.length() - 1)
                        : value;
        if (key.isEmpty() || key.length() > CHARS_MAX) {
            throw Problem.invalid(
                    HEADER,
                    "has %d characters; expected 1 to %d, such as a UUID"
                            .formatted(key.length(), CHARS_MAX));
        }
        return key;
    }
}
