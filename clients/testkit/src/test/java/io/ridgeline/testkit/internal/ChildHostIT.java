package io.ridgeline.testkit.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ridgeline.client.RidgelineClient;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `PublishedLibrariesIT` runs the child for a real Java 17.
@Tag("ci")
class ChildHostIT {
    private static final Path JAVA = Path.of(System.getProperty("java.home"), "bin", "java");

    /// Starts a node in a child, prints its address, and waits to be killed.
    static final class Parent {
        private Parent() {}

        public static void main(String[] arguments) throws IOException, InterruptedException {
            Cluster cluster =
                    Cluster.create(new ChildHost(JAVA, Hosts.unpack()), 1, null, Map.of());
            cluster.start(cluster.nodes(), Duration.ZERO);
            System.out.println(cluster.servers());
            Thread.currentThread().join();
        }
    }

    @Test
    void theChildEndsWhenItsParentIsKilled(@TempDir Path temporary) throws IOException {
        Process parent =
                new ProcessBuilder(
                                JAVA.toString(),
                                "-XX:TieredStopAtLevel=1",
                                "-Djava.io.tmpdir=" + temporary,
                                "-cp",
                                System.getProperty("java.class.path"),
                                Parent.class.getName())
                        .redirectError(ProcessBuilder.Redirect.INHERIT)
                        .start();
        List<ProcessHandle> children;
        try (RidgelineClient client =
                RidgelineClient.connect(parent.inputReader(StandardCharsets.UTF_8).readLine())) {
            client.append("a").event("A", "{}").send();
            children = parent.children().toList();
        } finally {
            parent.destroyForcibly();
        }

        assertThat(children).hasSize(1);
        assertThat(children.get(0).onExit()).succeedsWithin(Duration.ofMinutes(1));
    }

    @Test
    void aChildThatCannotStartTellsTheReason(@TempDir Path empty) {
        assertThatThrownBy(() -> new ChildHost(JAVA, List.of(empty.resolve("none.jar"))))
                .hasMessageContainingAll("has ended", "HostProcess");
    }
}
