package io.ridgeline.runtime.node.service;

import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.quarkus.grpc.GrpcService;
import io.ridgeline.api.v1.ErasureGrpc;
import io.ridgeline.runtime.store.Stores;

/// The gRPC service for erasure.
@GrpcService
public final class ErasuresService implements BindableService {
    private final Stores stores;

    ErasuresService(NodeAssembly assembly) {
        stores = assembly.stores();
    }

    @Override
    public ServerServiceDefinition bindService() {
        return new DefinitionBuilder(ErasureGrpc.getServiceDescriptor())
                .bindCommands(stores)
                .build();
    }
}
