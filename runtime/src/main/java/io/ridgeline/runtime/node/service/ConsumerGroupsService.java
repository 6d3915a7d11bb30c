package io.ridgeline.runtime.node.service;

import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.quarkus.grpc.GrpcService;
import io.ridgeline.api.v1.ConsumerGroupsGrpc;
import io.ridgeline.runtime.store.Stores;

/// The gRPC service of consumer groups.
@GrpcService
public final class ConsumerGroupsService implements BindableService {
    private final Stores stores;

    ConsumerGroupsService(NodeAssembly assembly) {
        stores = assembly.stores();
    }

    @Override
    public ServerServiceDefinition bindService() {
        return new DefinitionBuilder(ConsumerGroupsGrpc.getServiceDescriptor())
                .bind(
                        ConsumerGroupsGrpc.getConsumeMethod(),
                        (call, _) -> new ConsumeCall(call, stores.ofCurrentCall()))
                .bindCommands(stores)
                .build();
    }
}
