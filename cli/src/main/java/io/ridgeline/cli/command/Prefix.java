package io.ridgeline.cli.command;

import io.ridgeline.api.forms.Prefixes;

/// The beginning of names, with or without a `*` after it.
///
/// @param text as the user wrote it
public record Prefix(String text) {
    /// {@return the beginning, if a last `*` stands for anything}
    public String withoutStar() {
        return Prefixes.withoutStar(text);
    }

    /// {@return the form for a request, without a `*` that makes no difference}
    public String shortest() {
        return Prefixes.hasStar(text) ? Prefixes.of(withoutStar()) : text;
    }
}
