package io.ridgeline.engine.request;

import io.ridgeline.spi.codec.ByteReader;
import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Tag;
import io.ridgeline.spi.event.Transaction;
import java.util.List;

/// The hidden streams of timers. Each timer has one, `$timer/STREAM/NAME`, under the partition key
/// and with the access rights of its stream. The timer is pending while the last record there has
/// the type [#SET]. These records follow all other events of their transaction.
public final class TimerStreams {
    /// The type of a record that sets a timer.
    public static final String SET = "$timer";

    /// The type of a record with which a writer cancels a timer.
    public static final String CANCELLED = "$timer-cancelled";

    /// The type of a record with which a node fires or cancels a timer.
    public static final String ENDED = "$timer-ended";

    /// The beginning of the names of these streams.
    public static final String PREFIX = "$timer/";

    private TimerStreams() {}

    /// {@return whether a name is that of the stream of a timer}
    public static boolean contains(String name) {
        return name.startsWith(PREFIX) && name.lastIndexOf('/') > PREFIX.length();
    }

    /// {@return whether a transaction has records of timers}
    public static boolean isIn(Transaction transaction) {
        return contains(transaction.streams().getLast().stream());
    }

    /// {@return whether a transaction has nothing but a writer's changes of timers}
    public static boolean hasOnlyChanges(Transaction transaction) {
        String type = transaction.types().getFirst();
        return type.equals(SET) || type.equals(CANCELLED);
    }

    /// {@return the stream of a timer}
    ///
    /// @param name without a slash
    public static StreamKey of(StreamKey subject, String name) {
        return new StreamKey(subject.partitionKey(), PREFIX + subject.stream() + "/" + name);
    }

    /// {@return the stream to which a timer appends; any other name as it is}
    public static String subjectOf(String stream) {
        return contains(stream)
                ? stream.substring(PREFIX.length(), stream.lastIndexOf('/'))
                : stream;
    }

    /// {@return the name of the timer in one of these streams}
    public static String nameOf(String stream) {
        return stream.substring(stream.lastIndexOf('/') + 1);
    }

    /// {@return the tags of an event without those that a node has added}
    public static List<Tag> writersTags(Events event) {
        return event.tags().stream().filter(tag -> !SystemNames.isReserved(tag.key())).toList();
    }

    /// {@return whether an event repeats a stored one} A timer that is set again with the same id
    /// may have another trace, and its delay may begin later, since each attempt computes these
    /// anew (J4).
    public static boolean isRepeat(Events given, Events stored) {
        return given.sameContent(stored)
                || (given.type().equals(SET)
                        && stored.type().equals(SET)
                        && given.id().equals(stored.id())
                        && given.stream().equals(stored.stream())
                        && given.schemaId() == stored.schemaId()
                        && given.data().equals(stored.data())
                        && writersTags(given).equals(writersTags(stored))
                        && dueTimeOf(given).repeats(dueTimeOf(stored)));
    }

    private static DueTime dueTimeOf(Events record) {
        return DueTime.decode(new ByteReader(record.metadata()));
    }

    /// {@return whether each event of a transaction [repeats][#isRepeat(Events, Events)] the one at
    /// its place in a stored transaction}
    public static boolean isRepeat(Transaction given, Transaction stored) {
        if (given.eventCount() != stored.eventCount()
                || !given.streams().equals(stored.streams())) {
            return false;
        }
        Events theirs = stored.events();
        for (Events mine = given.events(); mine.next() && theirs.next(); ) {
            if (!isRepeat(mine, theirs)) {
                return false;
            }
        }
        return true;
    }
}
