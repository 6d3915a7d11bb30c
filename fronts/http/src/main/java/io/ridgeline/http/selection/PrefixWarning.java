package io.ridgeline.http.selection;

import io.ridgeline.api.forms.Prefixes;
import io.ridgeline.http.exchange.Reply;
import java.util.List;

/// Warns of a prefix such as `order-*`. Commands take that star for a wildcard, but here it is part
/// of the name, so the prefix probably selects nothing.
public final class PrefixWarning {
    private static final String WARNING =
            "299 ridgeline \"a * in a prefix is not a wildcard, but part of the name; leave it out, as in order-\"";

    private PrefixWarning() {}

    /// Adds the header `Warning` to a response if one of the prefixes of its request needs it.
    public static void add(Reply reply, List<String> prefixes) {
        if (prefixes.stream().anyMatch(Prefixes::hasStar)) {
            reply.header("Warning", WARNING);
        }
    }
}
