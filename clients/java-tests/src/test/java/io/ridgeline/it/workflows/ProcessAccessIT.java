package io.ridgeline.it.workflows;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ridgeline.client.AccessDeniedException;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.process.ProcessRunner;
import io.ridgeline.client.typed.TypedClient;
import io.ridgeline.it.process.Cli;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.TestEnvironment;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The rights that a process needs.
@Tag("ci")
class ProcessAccessIT {
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private final Path folder = TestEnvironment.folder(getClass(), "node");
    private final Path users = folder.resolve("users.properties");

    @Test
    void aWriterNeedsOnlyThePrefixesOfTheInputsAndOfTheProcess() {
        String narrowToken = addWriter("narrow", "orders/");
        String token = addWriter("shop", "in-,orders/");
        try (Node node =
                        Node.on(folder.resolve("data"))
                                .loggingIn(token)
                                .with("ridgeline.partitions", "1")
                                .with("ridgeline.auth.users", users.toString())
                                .start();
                RidgelineClient narrow = connect(node, narrowToken);
                RidgelineClient client = connect(node, token);
                ProcessRunner<Orders, Orders.Event> runner = runner(client).start()) {
            TypedClient.of(client)
                    .events(Orders.Input.class)
                    .append(
                            "in-7",
                            List.of(new Orders.Told("7", "arm"), new Orders.Told("7", "end")))
                    .send();

            await().atMost(PATIENCE).until(() -> runner.load("7").hasEnded());
            assertThat(client.timers().pending("orders/events/7")).isEmpty();
            assertThatThrownBy(runner(narrow)::start).isInstanceOf(AccessDeniedException.class);
        }
    }

    private String addWriter(String name, String streams) {
        return Cli.addUser(folder, users, name, "--role", "writer", "--streams", streams);
    }

    private static RidgelineClient connect(Node node, String token) {
        return RidgelineClient.builder().servers("127.0.0.1:" + node.port()).token(token).build();
    }

    private static ProcessRunner<Orders, Orders.Event> runner(RidgelineClient client) {
        return ProcessRunner.builder(client, Orders.process(_ -> {}).build()).build();
    }
}
