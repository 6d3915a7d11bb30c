package io.ridgeline.runtime.node.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.MethodDescriptor;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.ridgeline.api.v1.AdminGrpc;
import io.ridgeline.runtime.access.UnaryMethod;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/// `AssemblyTest` builds the real services, and so fails for a method without a handler.
class DefinitionBuilderTest {
    private static final ServiceDescriptor SERVICE = AdminGrpc.getServiceDescriptor();

    private final List<UnaryMethod<?, ?>> table = new ArrayList<>();

    DefinitionBuilderTest() {
        SERVICE.getMethods().forEach(method -> table.add(row(method)));
    }

    private static <Q, R> UnaryMethod<Q, R> row(MethodDescriptor<Q, R> method) {
        return new UnaryMethod<>(method, (_, _) -> new CompletableFuture<>());
    }

    private ServerServiceDefinition build() {
        return new DefinitionBuilder(SERVICE).unary(table).build();
    }

    @Test
    void aCompleteTableGivesTheServiceOfTheProtoFile() {
        ServiceDescriptor built = build().getServiceDescriptor();

        assertThat(built.getMethods()).containsExactlyInAnyOrderElementsOf(SERVICE.getMethods());
        assertThat(built.getSchemaDescriptor()).isSameAs(SERVICE.getSchemaDescriptor());
    }

    @Test
    void aMethodWithoutARowIsNamed() {
        table.removeIf(row -> row.descriptor().equals(AdminGrpc.getChangeQuorumMethod()));

        assertThatThrownBy(this::build)
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("no handler for [ridgeline.v1.Admin/ChangeQuorum]");
    }

    @Test
    void aMethodWithTwoRowsIsNamed() {
        table.add(row(AdminGrpc.getChangeQuorumMethod()));

        assertThatThrownBy(this::build).hasMessageContaining("ridgeline.v1.Admin/ChangeQuorum");
    }
}
