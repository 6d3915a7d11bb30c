package io.ridgeline.runtime.node.service;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.ridgeline.api.v1.ConsumeRequest;
import io.ridgeline.runtime.call.TrackedCall;
import io.ridgeline.runtime.group.member.MemberCall;
import io.ridgeline.runtime.group.member.MemberClient;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.refusal.Require;
import io.ridgeline.runtime.store.Store;
import io.ridgeline.runtime.wire.EncodedMessage;
import org.jspecify.annotations.Nullable;

/// A `Consume` call, which makes its client a member of a group.
final class ConsumeCall extends ServerCall.Listener<byte[]> implements MemberClient {
    private final ServerCall<byte[], EncodedMessage> call;
    private final @Nullable TrackedCall tracked = TrackedCall.current();
    private final MemberCall member;
    private boolean hasSentHeaders;

    ConsumeCall(ServerCall<byte[], EncodedMessage> call, Store store) {
        this.call = call;
        member = store.consume(this);
    }

    @Override
    public void onMessage(byte[] message) {
        try {
            member.onMessage(Require.parsed(ConsumeRequest.parser(), message));
        } catch (RefusedException e) {
            member.end(e.refusal());
        }
    }

    @Override
    public void onHalfClose() {
        member.leave();
    }

    @Override
    public void onCancel() {
        member.cancel();
    }

    /// An interceptor can close the call, too.
    @Override
    public void onComplete() {
        member.onClosed();
    }

    @Override
    public void onReady() {
        member.onReady();
    }

    @Override
    public void onResponse(EncodedMessage response) {
        if (!hasSentHeaders) {
            hasSentHeaders = true;
            call.sendHeaders(new Metadata());
        }
        call.sendMessage(response);
    }

    @Override
    public void onEnd(@Nullable Refusal failure, boolean hasUnread) {
        if (failure == null) {
            call.close(Status.OK, new Metadata());
        } else if (hasUnread && tracked != null) {
            // A frozen client must not keep the memory of its batches.
            tracked.reset();
        } else {
            failure.end(call::close);
        }
    }

    @Override
    public boolean isReady() {
        return call.isReady();
    }

    @Override
    public void request(int messages) {
        call.request(messages);
    }
}
