package io.ridgeline.runtime.subscribe;

import io.grpc.ServerCall;
import io.ridgeline.api.v1.SubscribeRequest;
import io.ridgeline.runtime.call.CallMemory;
import io.ridgeline.runtime.call.UnreadResponses;
import io.ridgeline.runtime.context.NodeContext;
import io.ridgeline.runtime.memory.MemoryShare;
import io.ridgeline.runtime.read.ReadScope;
import io.ridgeline.runtime.read.ReadService;
import io.ridgeline.runtime.wire.EncodedMessage;

/// The entry point for subscriptions: it begins their calls, on the threads of reads. Thread-safe.
public final class SubscribeService {
    private final ReadService reads;
    private final UnreadResponses unreadResponses;
    private final MemoryShare callMemory;
    private final Subscriptions open;

    /// @param unreadResponses shared by all calls of the node
    /// @param callMemory for the calls themselves
    public SubscribeService(
            NodeContext context,
            ReadService reads,
            UnreadResponses unreadResponses,
            MemoryShare callMemory) {
        this.callMemory = callMemory;
        this.reads = reads;
        this.unreadResponses = unreadResponses;
        open = new Subscriptions(context, reads.executor(), reads.settings());
    }

    /// {@return the listener for a `Subscribe` call}
    public ServerCall.Listener<SubscribeRequest> subscribe(
            ServerCall<SubscribeRequest, EncodedMessage> call, ReadScope scope) {
        return new SubscribeCall(
                call, reads, scope, open, unreadResponses, new CallMemory(callMemory));
    }

    /// {@return the open subscriptions}
    public Subscriptions open() {
        return open;
    }
}
