package io.ridgeline.runtime.node.quarkus;

import io.quarkus.arc.Arc;
import io.quarkus.runtime.annotations.Recorder;
import io.ridgeline.api.v1.AdminGrpc;
import io.ridgeline.api.v1.ConsumerGroupsGrpc;
import io.ridgeline.api.v1.ErasureGrpc;
import io.ridgeline.api.v1.EventStoreGrpc;
import io.ridgeline.api.v1.RetentionGrpc;
import io.ridgeline.api.v1.SchemaRegistryGrpc;
import io.ridgeline.api.v1.TimersGrpc;
import io.ridgeline.api.v1.UsersGrpc;

/// Does the slow parts of building the gRPC server on the main thread. Quarkus builds the server on
/// an event loop, and reports that as blocked on a busy machine.
@Recorder
public class GrpcServerPreloader {
    /// Loads the certificate and the classes of the API.
    public void preload() {
        Arc.container().select(ClientTls.class).get();
        EventStoreGrpc.getServiceDescriptor();
        AdminGrpc.getServiceDescriptor();
        SchemaRegistryGrpc.getServiceDescriptor();
        UsersGrpc.getServiceDescriptor();
        ConsumerGroupsGrpc.getServiceDescriptor();
        RetentionGrpc.getServiceDescriptor();
        ErasureGrpc.getServiceDescriptor();
        TimersGrpc.getServiceDescriptor();
    }
}
