package io.ridgeline.storage.file.packed;

import java.io.IOException;

/// A compressed block differs from its content. Another attempt would have the same result.
public final class CompressionException extends IOException {
    private static final long serialVersionUID = 1L;

    CompressionException() {
        super("a compressed block differs from its content");
    }
}
