package com.example.library;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.admin.Admin;
import io.ridgeline.admin.NodeStatus;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.spring.testcontainers.RidgelineContainer;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.TestConfiguration;
import org.springframework.boot.testcontainers.service.connection.ServiceConnection;
import org.springframework.context.annotation.Bean;
import org.springframework.test.annotation.DirtiesContext;
import org.testcontainers.DockerClientFactory;
import org.testcontainers.images.builder.ImageFromDockerfile;

/// Builds an image of this checkout, on the base image `-Dit.jre` if that is given.
@SpringBootTest
@DirtiesContext
@EnabledIf(value = "hasDocker", disabledReason = LibraryContainerIT.NO_DOCKER)
@Tag("ci")
@Tag("slow")
class LibraryContainerIT {
    static final String NO_DOCKER = "Testcontainers is not tested: no Docker API is available";

    static boolean hasDocker() {
        boolean available = DockerClientFactory.instance().isDockerAvailable();
        if (!available) {
            // Maven prints only the number of skipped tests.
            System.err.println(NO_DOCKER);
        }
        return available;
    }

    @TestConfiguration
    static class Store {
        @Bean
        @ServiceConnection
        RidgelineContainer ridgeline() {
            Path root = Path.of("../..");
            String docker = "server/src/main/docker";
            return new RidgelineContainer(
                    new ImageFromDockerfile()
                            .withFileFromPath(
                                    "Dockerfile", root.resolve(docker + "/Dockerfile.jvm"))
                            .withFileFromPath(docker, root.resolve(docker))
                            .withFileFromPath("dist/target", root.resolve("dist/target"))
                            .withBuildArg(
                                    "JRE",
                                    System.getProperty("it.jre", "eclipse-temurin:25-jre-noble"))
                            // One start does not pay for a training run; ContainerIT has the
                            // caches.
                            .withBuildArg("CACHES", "off")
                            .get());
        }
    }

    @Test
    void theApplicationUsesTheContainer(
            @Autowired Loans loans,
            @Autowired RidgelineClient client,
            @Autowired RidgelineContainer container) {
        assertThat(loans.lend("emma", "alice")).isTrue();
        assertThat(loans.lend("emma", "bob")).isFalse();
        assertThat(Admin.of(client).status().members())
                .extracting(NodeStatus.Member::clientAddress)
                .containsExactly(container.servers());
    }
}
