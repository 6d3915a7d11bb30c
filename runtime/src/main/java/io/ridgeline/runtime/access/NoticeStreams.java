package io.ridgeline.runtime.access;

import io.ridgeline.spi.event.Query;
import io.ridgeline.spi.storage.Selection;
import java.util.List;

/// The names of the streams with the notices of erasures. Each shares the partition key and the
/// access rights of its subject. Readers get their events only if they ask for them.
public final class NoticeStreams {
    /// The type of their events.
    public static final String TYPE = "$erasure";

    /// Selects the notices of a log.
    public static final Selection ALL =
            new Selection(List.of(), new Query(List.of(new Query.Item(List.of(TYPE), List.of()))));

    private static final String PREFIX = "$erased/";

    private NoticeStreams() {}

    /// {@return the stream with the notices about a stream}
    public static String of(String subject) {
        return PREFIX + subject;
    }

    /// {@return whether a stream has notices}
    public static boolean contains(String name) {
        return name.startsWith(PREFIX);
    }

    /// {@return the stream that some notices are about; any other name as it is}
    public static String subjectOf(String name) {
        return contains(name) ? name.substring(PREFIX.length()) : name;
    }
}
