package io.ridgeline.it.kurrentdb.errors;

import java.util.List;

/// KurrentDB's client for one language.
interface PublishedClient extends AutoCloseable {
    /// Begins a call. Does not wait for it.
    void begin(ClientCall call);

    /// {@return the answers to all calls so far}
    List<Answer> answers();

    @Override
    void close();
}
