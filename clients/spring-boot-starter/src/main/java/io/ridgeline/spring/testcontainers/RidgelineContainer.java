package io.ridgeline.spring.testcontainers;

import com.github.dockerjava.api.command.InspectContainerResponse;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.wait.strategy.Wait;
import org.testcontainers.images.builder.Transferable;
import org.testcontainers.utility.DockerImageName;

/// A node without logins in a container, for use with `@ServiceConnection`.
public final class RidgelineContainer extends GenericContainer<RidgelineContainer> {
    private static final int PORT = 8080;
    private static final String ADDRESS_FILE = "/tmp/ridgeline-address";

    /// The node must advertise the mapped port, which is only known once the container runs.
    private static final String START =
            "until [ -s %1$s ]; do sleep 0.1; done; exec ridgeline start -Dridgeline.advertise=\"$(cat %1$s)\""
                    .formatted(ADDRESS_FILE);

    /// Creates the container without starting it.
    ///
    /// @param image an image that was built from Ridgeline's Dockerfile
    public RidgelineContainer(String image) {
        super(DockerImageName.parse(image));
        withExposedPorts(PORT);
        withEnv("RIDGELINE_INSECURE", "true");
        withEnv("RIDGELINE_PARTITIONS", "4");
        withCreateContainerCmdModifier(command -> command.withEntrypoint("sh"));
        withCommand("-c", START);
        waitingFor(Wait.forLogMessage("Ridgeline node .* is ready.*", 1));
    }

    @Override
    protected void containerIsStarting(InspectContainerResponse container) {
        copyFileToContainer(Transferable.of(servers()), ADDRESS_FILE);
    }

    /// {@return the address for a client, once the container runs}
    public String servers() {
        return getHost() + ":" + getMappedPort(PORT);
    }
}
