package io.ridgeline.kurrentdb.call;

import static io.grpc.MethodDescriptor.MethodType.BIDI_STREAMING;
import static io.grpc.MethodDescriptor.MethodType.CLIENT_STREAMING;
import static io.grpc.MethodDescriptor.MethodType.SERVER_STREAMING;
import static io.grpc.MethodDescriptor.MethodType.UNARY;

import io.grpc.MethodDescriptor.MethodType;
import java.util.List;

/// The methods of KurrentDB that a node serves. They are listed here by name, so that a node loads
/// their generated classes only when a client calls them.
public enum KurrentMethod {
    GET_SUPPORTED_METHODS(
            "event_store.client.server_features.ServerFeatures", "GetSupportedMethods", UNARY),
    GOSSIP("event_store.client.gossip.Gossip", "Read", UNARY),
    READ(Services.STREAMS, "Read", SERVER_STREAMING, "position", "events"),
    APPEND(Services.STREAMS, "Append", CLIENT_STREAMING),
    BATCH_APPEND(Services.STREAMS, "BatchAppend", BIDI_STREAMING, "deadline_duration"),
    DELETE(Services.STREAMS, "Delete", UNARY),
    TOMBSTONE(Services.STREAMS, "Tombstone", UNARY),
    APPEND_SESSION(
            "kurrentdb.protocol.v2.streams.StreamsService", "AppendSession", CLIENT_STREAMING),
    PERSISTENT_CREATE(Services.PERSISTENT, "Create", UNARY, "stream", "all"),
    PERSISTENT_UPDATE(Services.PERSISTENT, "Update", UNARY, "stream", "all"),
    PERSISTENT_DELETE(Services.PERSISTENT, "Delete", UNARY, "stream", "all"),
    PERSISTENT_READ(Services.PERSISTENT, "Read", BIDI_STREAMING, "stream", "all"),
    PERSISTENT_GET_INFO(Services.PERSISTENT, "GetInfo", UNARY, "stream", "all"),
    PERSISTENT_REPLAY_PARKED(Services.PERSISTENT, "ReplayParked", UNARY, "stream", "all"),
    PERSISTENT_LIST(Services.PERSISTENT, "List", UNARY, "stream", "all"),
    PERSISTENT_RESTART_SUBSYSTEM(Services.PERSISTENT, "RestartSubsystem", UNARY, "stream", "all");

    private final String service;
    private final String method;
    private final MethodType type;

    @SuppressWarnings("ImmutableEnumChecker") // made by List.of
    private final List<String> features;

    private static final class Services {
        static final String STREAMS = "event_store.client.streams.Streams";
        static final String PERSISTENT =
                "event_store.client.persistent_subscriptions.PersistentSubscriptions";

        private Services() {}
    }

    KurrentMethod(String service, String method, MethodType type, String... features) {
        this.service = service;
        this.method = method;
        this.type = type;
        this.features = List.of(features);
    }

    /// {@return the full name of its service}
    public String service() {
        return service;
    }

    /// {@return its name within the service}
    public String method() {
        return method;
    }

    /// {@return which sides send several messages}
    public MethodType type() {
        return type;
    }

    /// {@return the optional abilities that clients look for in the server's features}
    public List<String> features() {
        return features;
    }
}
