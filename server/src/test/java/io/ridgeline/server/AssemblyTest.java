package io.ridgeline.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.BindableService;
import io.quarkus.grpc.GrpcService;
import io.quarkus.test.common.QuarkusTestResource;
import io.quarkus.test.junit.QuarkusTest;
import io.ridgeline.runtime.node.service.NodeAssembly;
import jakarta.enterprise.inject.Instance;
import jakarta.inject.Inject;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Quarkus finds the gRPC services as beans, and a node without it takes them from the assembly.
@QuarkusTest
@QuarkusTestResource(TestNode.class)
class AssemblyTest {
    @Inject NodeAssembly assembly;
    @Inject @GrpcService Instance<BindableService> beans;

    @Test
    void theAssemblyListsEveryServiceThatQuarkusServes() {
        assertThat(ownNames(assembly.services().stream()))
                .isNotEmpty()
                .containsExactlyInAnyOrderElementsOf(ownNames(beans.stream()));
    }

    private static List<String> ownNames(Stream<BindableService> services) {
        return services.map(each -> each.bindService().getServiceDescriptor().getName())
                .filter(name -> !name.startsWith("grpc."))
                .toList();
    }
}
