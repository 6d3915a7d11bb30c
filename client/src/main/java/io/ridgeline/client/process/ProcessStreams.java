package io.ridgeline.client.process;

import java.nio.charset.StandardCharsets;
import java.util.UUID;

/// Names the two streams of each instance of a process. The partition key of both is the name of
/// the stream with its events.
record ProcessStreams(String process) {
    private static final int KEY_BYTES_MAX = 400;

    String eventsPrefix() {
        return process + "/events/";
    }

    String inboxPrefix() {
        return process + "/inbox/";
    }

    String events(String key) {
        return eventsPrefix() + key;
    }

    String inbox(String key) {
        return inboxPrefix() + key;
    }

    /// {@return the key of the instance that one of these streams belongs to}
    String keyOf(String stream) {
        return stream.substring(
                (stream.startsWith(inboxPrefix()) ? inboxPrefix() : eventsPrefix()).length());
    }

    /// {@return a key, or a digest if it cannot be part of a stream's name} Keys come from the data
    /// of events, and a refused one would stop the routing for all instances.
    static String usable(String key) {
        byte[] bytes = key.getBytes(StandardCharsets.UTF_8);
        boolean fits =
                bytes.length <= KEY_BYTES_MAX
                        && key.codePoints()
                                .map(Character::getType)
                                .noneMatch(type ->
                                        type == Character.CONTROL || type == Character.SURROGATE);
        return fits ? key : "#" + UUID.nameUUIDFromBytes(bytes);
    }
}
