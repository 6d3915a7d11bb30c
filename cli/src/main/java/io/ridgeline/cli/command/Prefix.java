package io.ridgeline.cli.command;

import io.ridgeline.api.forms.Prefixes;
import io.ridgeline.cli.output.Terminal;
import java.util.function.Predicate;

/// The beginning of names, with or without a `*` after it.
///
/// @param text as the user wrote it
public record Prefix(String text) {
    /// {@return the beginning, if a last `*` stands for anything}
    public String withoutStar() {
        return Prefixes.withoutStar(text);
    }

    /// {@return the beginning} Names may contain a `*`, so it stays if one of them begins that way.
    ///
    /// @param isInUse whether a name begins with exactly this text
    public String resolve(Predicate<String> isInUse, Terminal terminal) {
        if (!Prefixes.hasStar(text)) {
            return text;
        } else if (isInUse.test(text)) {
            terminal.note(
                    "streams begin with '%s', so its * is taken literally; for all others, omit it"
                            .formatted(text));
            return text;
        }
        terminal.warn(
                "WILDCARD",
                "no stream begins with '%s', so its * stands for anything; omit it to save this search, or add --literal"
                        .formatted(text));
        return withoutStar();
    }
}
