package io.ridgeline.it.events;

import io.ridgeline.client.SnapshotCodec;
import java.nio.charset.StandardCharsets;

/// Stores a state that is a text as it is, so that a search of the disks finds it.
public final class TextCodec implements SnapshotCodec<String> {
    @Override
    public byte[] encode(String state) {
        return state.getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public String decode(byte[] bytes) {
        return new String(bytes, StandardCharsets.UTF_8);
    }
}
