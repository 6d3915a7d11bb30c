package io.ridgeline.runtime.access.users;

import io.ridgeline.spi.tck.CodecFuzzer;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class UserMessageFuzzTest {
    @Test
    void aMessageIsDecodedOrRefused() {
        ManagedUsers users =
                ManagedUsers.of(
                        "alice",
                        new ManagedUsers.Change(
                                1, 2, "n1", new TreeMap<>(Map.of("permissions", "read"))));
        UserMessage message =
                new UserMessage(
                        1,
                        2,
                        "digest",
                        true,
                        "file",
                        false,
                        new UserMessage.Content(users, new TreeMap<>(Map.of("bob", "digest"))));
        CodecFuzzer.of(List.of(message.encode()))
                .run(input -> UserMessage.decode(ByteBuffer.wrap(input)));
    }
}
