package io.ridgeline.kurrentdb.event;

import io.ridgeline.api.forms.ReservedNames;
import io.ridgeline.api.v1.Filter;
import io.ridgeline.engine.request.SystemNames;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.wire.PrefixParser;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Translates the filters on `$all`, which have either a regular expression or prefixes.
public final class Filters {
    private static final Pattern SPECIAL = Pattern.compile("[\\\\.+*?()|\\[\\]{}^$]");

    private Filters() {}

    /// {@return a filter on the names of streams}
    ///
    /// @throws RefusedException if it has both kinds, or asks for system streams
    public static Filter onStreams(String regex, List<String> prefixes) {
        requireOneKind(regex, prefixes);
        for (String prefix : prefixes) {
            if (prefix.length() > 1
                    && SystemNames.isReserved(prefix)
                    && !prefix.startsWith(ReservedNames.METADATA_PREFIX)) {
                throw StreamName.systemStream(prefix);
            }
        }
        return Filter.newBuilder()
                .setStreamPattern(regex)
                .addAllStreamPrefixes(prefixes.contains("") ? List.of() : prefixes)
                .build();
    }

    /// {@return a filter on the types of events}
    ///
    /// @throws RefusedException if it has both kinds
    public static Filter onTypes(String regex, List<String> prefixes) {
        requireOneKind(regex, prefixes);
        return Filter.newBuilder()
                .setTypePattern(
                        prefixes.isEmpty()
                                ? regex
                                : prefixes.stream()
                                        .map(each -> PrefixParser.parse("filter.prefix", each))
                                        .map(each -> SPECIAL.matcher(each).replaceAll("\\\\$0"))
                                        .collect(Collectors.joining("|", "^(?:", ")")))
                .build();
    }

    private static void requireOneKind(String regex, List<String> prefixes) {
        if (!regex.isEmpty() && !prefixes.isEmpty()) {
            throw RefusedException.invalid(
                    "filter", "has a regular expression and prefixes; use one of them");
        }
    }
}
