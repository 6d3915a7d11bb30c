package io.ridgeline.http.selection;

import io.ridgeline.admin.input.Timestamps;
import java.time.DateTimeException;
import java.time.Instant;

/// Parses times as `import` does. A request has no options for a zone or a unit, so the errors name
/// none.
public final class Times {
    private static final Timestamps UNAMBIGUOUS = new Timestamps(null, null);

    private Times() {}

    /// {@return the time}
    ///
    /// @throws DateTimeException if the text is not a time, or is ambiguous
    public static Instant parse(String text) {
        try {
            return UNAMBIGUOUS.parse(text);
        } catch (DateTimeException e) {
            throw new DateTimeException(
                    "'%s' is not a time with a zone, such as 2024-05-31T13:45:40Z or 2024-05-31T15:45:40+02:00"
                            .formatted(text),
                    e);
        }
    }
}
