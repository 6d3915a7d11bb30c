package io.ridgeline.runtime.wire;

import io.ridgeline.api.forms.Prefixes;
import io.ridgeline.api.v1.Filter;
import io.ridgeline.runtime.refusal.RefusedException;

/// Turns the [prefixes][Prefixes] of a request into the beginnings that they stand for. Its methods
/// throw [RefusedException] for an invalid one.
public final class PrefixParser {
    private PrefixParser() {}

    /// {@return the beginning for the prefix in a field}
    public static String parse(String field, String prefix) {
        if (Prefixes.hasAnyTenant(prefix)) {
            throw RefusedException.invalid(
                    field,
                    "'%s' stands for all tenants only in the filter of a read, a subscription or a group; name one tenant here"
                            .formatted(prefix));
        }
        try {
            return Prefixes.beginningOf(prefix);
        } catch (IllegalArgumentException e) {
            throw RefusedException.invalid(field, String.valueOf(e.getMessage()));
        }
    }

    /// {@return the same filter with beginnings}
    public static Filter parse(Filter filter) {
        if (filter.getStreamPrefixesCount() == 0) {
            return filter;
        }
        try {
            return filter.toBuilder()
                    .clearStreamPrefixes()
                    .addAllStreamPrefixes(Prefixes.beginningsOf(filter.getStreamPrefixesList()))
                    .build();
        } catch (IllegalArgumentException e) {
            throw RefusedException.invalid(
                    "filter.stream_prefixes", String.valueOf(e.getMessage()));
        }
    }
}
