package io.ridgeline.cli.webhook;

import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import org.jspecify.annotations.Nullable;

/// The outcome of a request.
///
/// @param text a short line without secrets, which is safe to print
/// @param retryAfter the pause that the receiver has asked for; null if there is none
public record Answer(Kind kind, String text, @Nullable Duration retryAfter) {
    /// The meaning of an outcome for the events of the request.
    public enum Kind {
        /// The receiver has handled them.
        ACCEPTED,
        /// The receiver asks for a pause.
        BUSY,
        /// The connection has failed: ours, or that of a proxy.
        UNREACHABLE,
        /// The receiver has refused them, or has not answered in time.
        REJECTED,
        /// The receiver wants no more webhooks.
        GONE;

        static Kind of(int status) {
            return switch (status) {
                case 429, 503 -> BUSY;
                case 502, 504 -> UNREACHABLE;
                case 410 -> GONE;
                default -> status / 100 == 2 ? ACCEPTED : REJECTED;
            };
        }
    }

    /// {@return the pause in a `Retry-After` header; null if it is malformed or in the past}
    static @Nullable Duration parseRetryAfter(String header, Instant now) {
        if (header.matches("[0-9]+")) {
            return Duration.ofSeconds(
                    header.length() > 18 ? Long.MAX_VALUE : Long.parseLong(header));
        }
        try {
            Instant until = DateTimeFormatter.RFC_1123_DATE_TIME.parse(header, Instant::from);
            return until.isAfter(now) ? Duration.between(now, until) : null;
        } catch (DateTimeParseException _) {
            return null;
        }
    }
}
