package io.ridgeline.kurrentdb.link;

import io.ridgeline.engine.request.SystemNames;
import io.ridgeline.runtime.rank.RankedEvents;
import io.ridgeline.runtime.refusal.RefusedException;
import java.util.Optional;

/// A stream with a link to each event of a category or type. The revision of a link is the rank of
/// its event.
///
/// @param name such as `$ce-order`
public record LinkStream(String name, RankedEvents events) {
    private static final String CATEGORY = "$ce-";
    private static final String TYPE = "$et-";

    /// {@return the stream with a name; empty if that is another kind of stream}
    ///
    /// @throws RefusedException if it can never have links
    public static Optional<LinkStream> named(String name) {
        boolean isCategory = name.startsWith(CATEGORY);
        if (!isCategory && !name.startsWith(TYPE)) {
            return Optional.empty();
        }
        String subject = name.substring(CATEGORY.length());
        if (subject.isEmpty() || SystemNames.isReserved(subject)) {
            throw RefusedException.invalid(
                    "stream",
                    "\"%s\" must name a category or type that does not begin with \"$\""
                            .formatted(name));
        } else if (isCategory && subject.contains("-")) {
            throw RefusedException.invalid(
                    "stream",
                    "a category ends at the first hyphen, so \"%s\" has no events; subscribe to $all with a filter on the stream prefix \"%s-\""
                            .formatted(name, subject));
        }
        return Optional.of(
                new LinkStream(
                        name,
                        isCategory
                                ? new RankedEvents.OfStreams(subject + "-")
                                : new RankedEvents.OfType(subject)));
    }
}
