package io.ridgeline.runtime.node.quarkus;

import io.quarkus.grpc.api.ServerBuilderCustomizer;
import io.quarkus.grpc.runtime.config.GrpcServerConfiguration;
import io.ridgeline.runtime.node.service.NodeAssembly;
import io.vertx.grpc.VertxServerBuilder;
import jakarta.inject.Singleton;

/// Lets the node configure the gRPC server of Quarkus.
@Singleton
final class GrpcServerCustomizer implements ServerBuilderCustomizer<VertxServerBuilder> {
    private final NodeAssembly assembly;

    GrpcServerCustomizer(NodeAssembly assembly) {
        this.assembly = assembly;
    }

    @Override
    public void customize(GrpcServerConfiguration configuration, VertxServerBuilder builder) {
        assembly.configure(builder.nettyBuilder());
    }
}
