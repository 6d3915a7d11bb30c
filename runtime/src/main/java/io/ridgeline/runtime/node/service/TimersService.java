package io.ridgeline.runtime.node.service;

import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.quarkus.grpc.GrpcService;
import io.ridgeline.api.v1.TimersGrpc;
import io.ridgeline.runtime.store.Stores;

/// The gRPC service for timers.
@GrpcService
public final class TimersService implements BindableService {
    private final Stores stores;

    TimersService(NodeAssembly assembly) {
        stores = assembly.stores();
    }

    @Override
    public ServerServiceDefinition bindService() {
        return new DefinitionBuilder(TimersGrpc.getServiceDescriptor())
                .bindCommands(stores)
                .build();
    }
}
