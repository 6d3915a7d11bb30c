package io.ridgeline.client.process;

import io.ridgeline.api.forms.ProcessNames;
import io.ridgeline.client.RecordedEvent;

/// Names the streams of a process. The partition key of an instance's two streams is the name of
/// the one with its events. That of the other streams is [#eventsPrefix].
record ProcessStreams(String process) {
    String eventsPrefix() {
        return new ProcessNames(process).eventsPrefix();
    }

    String inboxPrefix() {
        return new ProcessNames(process).inboxPrefix();
    }

    String events(String key) {
        return eventsPrefix() + key;
    }

    String inbox(String key) {
        return inboxPrefix() + key;
    }

    String releases() {
        return process + "/process/releases";
    }

    String handled() {
        return process + "/process/handled";
    }

    /// {@return the key of the instance that one of its two streams belongs to}
    String keyOf(String stream) {
        return new ProcessNames(process).keyOf(stream).orElseThrow();
    }

    /// {@return whether a timer of an instance has appended an event}
    boolean isTimer(RecordedEvent event) {
        return event.stream().startsWith(eventsPrefix()) && Instance.timerOf(event).isPresent();
    }
}
