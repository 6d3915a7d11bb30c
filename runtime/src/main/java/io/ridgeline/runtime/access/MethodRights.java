package io.ridgeline.runtime.access;

import io.grpc.MethodDescriptor;
import io.ridgeline.api.v1.AdminGrpc;
import io.ridgeline.api.v1.ConsumerGroupsGrpc;
import io.ridgeline.api.v1.ErasureGrpc;
import io.ridgeline.api.v1.EventStoreGrpc;
import io.ridgeline.api.v1.RetentionGrpc;
import io.ridgeline.api.v1.SchemaRegistryGrpc;
import io.ridgeline.api.v1.TimersGrpc;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The permission that each gRPC method needs. Calls check the streams that they touch with
/// [CallAccess].
final class MethodRights {
    private static final Set<String> WRITES =
            names(
                    EventStoreGrpc.getAppendMethod(),
                    EventStoreGrpc.getAppendStreamMethod(),
                    EventStoreGrpc.getAppendAcrossMethod(),
                    EventStoreGrpc.getAppendInOrderMethod(),
                    RetentionGrpc.getSetStreamMetadataMethod());

    private static final Set<String> GROUP_READS =
            names(
                    ConsumerGroupsGrpc.getConsumeMethod(),
                    ConsumerGroupsGrpc.getAdvanceGroupMethod());

    /// Clients need the first two to find the nodes. The others check themselves that their user
    /// has a role.
    private static final Set<String> OPEN_TO_ALL_USERS =
            names(
                    EventStoreGrpc.getGetRoutingMethod(),
                    AdminGrpc.getGetStatusMethod(),
                    SchemaRegistryGrpc.getListSchemasMethod(),
                    RetentionGrpc.getListRetentionRulesMethod(),
                    ErasureGrpc.getGetErasureReceiptMethod(),
                    TimersGrpc.getListTimersMethod(),
                    ConsumerGroupsGrpc.getCreateGroupMethod(),
                    ConsumerGroupsGrpc.getChangeGroupAccessMethod(),
                    ConsumerGroupsGrpc.getListGroupsMethod(),
                    ConsumerGroupsGrpc.getGetGroupMethod(),
                    ConsumerGroupsGrpc.getListParkedStreamsMethod(),
                    ConsumerGroupsGrpc.getAwaitGroupMethod());

    private MethodRights() {}

    /// {@return the permission that a method needs; empty if every user may call it} A service of
    /// Ridgeline that is not named here is for admins.
    static Optional<Permission> of(MethodDescriptor<?, ?> method) {
        String name = method.getFullMethodName();
        if (OPEN_TO_ALL_USERS.contains(name) || !name.startsWith("ridgeline.v1.")) {
            return Optional.empty();
        }
        return Optional.of(
                switch (String.valueOf(method.getServiceName())) {
                    case EventStoreGrpc.SERVICE_NAME ->
                            WRITES.contains(name) ? Permission.WRITE : Permission.READ;
                    case AdminGrpc.SERVICE_NAME,
                            SchemaRegistryGrpc.SERVICE_NAME,
                            TimersGrpc.SERVICE_NAME ->
                            Permission.OPERATE;
                    case ConsumerGroupsGrpc.SERVICE_NAME ->
                            GROUP_READS.contains(name) ? Permission.READ : Permission.OPERATE;
                    case RetentionGrpc.SERVICE_NAME ->
                            WRITES.contains(name) ? Permission.WRITE : Permission.TRIM;
                    case ErasureGrpc.SERVICE_NAME -> Permission.ERASE;
                    default -> Permission.MANAGE_USERS;
                });
    }

    private static Set<String> names(MethodDescriptor<?, ?>... methods) {
        return Stream.of(methods)
                .map(MethodDescriptor::getFullMethodName)
                .collect(Collectors.toUnmodifiableSet());
    }
}
