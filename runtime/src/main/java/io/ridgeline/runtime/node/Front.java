package io.ridgeline.runtime.node;

import io.grpc.netty.NettyServerBuilder;
import io.ridgeline.runtime.access.AccessControl;
import io.ridgeline.runtime.store.Stores;
import io.vertx.core.Vertx;
import io.vertx.ext.web.Router;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.function.Supplier;

/// A further protocol that a node serves on one of its two ports.
public interface Front {
    /// Creates a front for each node. A [java.util.ServiceLoader] finds it.
    interface Provider {
        /// {@return the place among the fronts; a lower one adds its routes earlier}
        default int order() {
            return 0;
        }

        /// {@return the front of a node that has not started yet}
        Front create(Dependencies node);
    }

    /// The parts of a node that its fronts use.
    ///
    /// @param certificates the current certificate of the node and its issuers; none without TLS
    record Dependencies(
            Node node,
            AccessControl access,
            Stores stores,
            Vertx vertx,
            Supplier<List<X509Certificate>> certificates) {}

    /// Adds services to the gRPC port, once for each of its event loops. The node has added its
    /// guards before, so the interceptors of a front see a call first.
    default void addServices(NettyServerBuilder server) {}

    /// Adds routes to the management port.
    default void addRoutes(Router router) {}

    /// Ends its threads and connections, once the node has stopped.
    default void close() {}
}
