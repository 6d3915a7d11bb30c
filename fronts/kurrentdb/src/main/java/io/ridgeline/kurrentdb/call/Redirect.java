package io.ridgeline.kurrentdb.call;

import io.grpc.Metadata;
import io.ridgeline.runtime.context.RunningNode;
import io.ridgeline.runtime.health.HostHealth;
import io.ridgeline.runtime.node.Node;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.topology.Member;
import java.util.Comparator;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Names another node in the error of a sick one. After a failed read or subscription, the Java
/// client leaves its node only for a named leader.
final class Redirect {
    private static final Metadata.Key<String> HOST =
            Metadata.Key.of("leader-endpoint-host", Metadata.ASCII_STRING_MARSHALLER);
    private static final Metadata.Key<String> PORT =
            Metadata.Key.of("leader-endpoint-port", Metadata.ASCII_STRING_MARSHALLER);

    private Redirect() {}

    /// {@return the address to which a client should move; empty if it should stay}
    ///
    /// @param authority the address that the client has used. Unless it is the advertised one, the
    ///   client is behind a proxy, and may not reach other nodes directly
    static Optional<String> target(Node node, @Nullable String authority) {
        HostHealth health = node.features().health();
        RunningNode running = node.running();
        if (!health.isAvoided()
                || running == null
                || !running.clientAddress(running.self().node()).equals(authority)) {
            return Optional.empty();
        }
        return running.members().stream()
                .map(Member::node)
                .filter(each -> !health.isAvoided(each))
                .sorted(Comparator.comparing((NodeId each) -> !running.isConnected(each)))
                .map(running::clientAddress)
                .filter(address -> address.matches(".+:\\d{1,5}"))
                .findFirst();
    }

    static void addTo(Metadata trailers, String address) {
        int colon = address.lastIndexOf(':');
        trailers.put(HOST, address.substring(0, colon));
        trailers.put(PORT, address.substring(colon + 1));
    }
}
