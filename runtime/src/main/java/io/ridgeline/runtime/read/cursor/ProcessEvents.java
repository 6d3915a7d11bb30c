package io.ridgeline.runtime.read.cursor;

import io.ridgeline.api.forms.ReservedNames;
import io.ridgeline.engine.query.HiddenEvents;
import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.Tag;
import io.ridgeline.spi.event.Transaction;
import org.jspecify.annotations.Nullable;

/// Recognizes the events that a process keeps for itself (decision 77). The name of a stream is not
/// enough, since a tenant may have a stream such as `acme/events/7`.
public final class ProcessEvents {
    private static final String EVENTS = "/events/";

    private ProcessEvents() {}

    /// {@return the name of the process that an event belongs to; null for any other event}
    public static @Nullable String processOf(Transaction transaction, Events event) {
        String key = transaction.partitionKey();
        int end = key.indexOf('/');
        if (end <= 0 || !key.startsWith(EVENTS, end)) {
            return null;
        }
        String name = key.substring(0, end);
        String stream = event.stream();
        boolean isOwn =
                stream.equals(key)
                        ? isTimer(event, name) || hasDecision(transaction)
                        : stream.startsWith(name + "/inbox/")
                                || stream.startsWith(name + "/process/");
        return isOwn ? name : null;
    }

    private static boolean isTimer(Events event, String process) {
        return event.tagCount() > 0
                && event.tags().contains(new Tag(ReservedNames.PROCESS_TIMER_TAG, process));
    }

    /// Each decision ends with its record, whose type outlasts a trim.
    private static boolean hasDecision(Transaction transaction) {
        Events each = transaction.events();
        while (each.next()) {
            if (HiddenEvents.originalType(each).equals(ReservedNames.PROCESS_DECIDED_TYPE)) {
                return true;
            }
        }
        return false;
    }
}
