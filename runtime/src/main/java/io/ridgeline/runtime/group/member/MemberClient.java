package io.ridgeline.runtime.group.member;

import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.wire.EncodedMessage;
import org.jspecify.annotations.Nullable;

/// The side of a front in a [MemberCall]. The node's threads for reads call it, one at a time, so
/// no method may block.
///
/// A front that answers each batch itself, and sends nothing else but heartbeats, needs no flow
/// control.
public interface MemberClient {
    /// Takes a `ConsumeResponse`, whose bytes are valid only during the call.
    void onResponse(EncodedMessage response);

    /// Notes the end of the call, unless the front has cancelled it.
    ///
    /// @param failure null if the member has left
    /// @param hasUnread whether responses wait for a client that does not read them
    void onEnd(@Nullable Refusal failure, boolean hasUnread);

    /// {@return whether the client has taken most of the responses}
    default boolean isReady() {
        return true;
    }

    /// {@return whether the client would join at another node if this one sent it away}
    default boolean canMove() {
        return true;
    }

    /// Allows the client further messages.
    default void request(int messages) {}

    /// {@return the name that the client has given its connection; empty for none}
    default String connectionName() {
        return "";
    }
}
