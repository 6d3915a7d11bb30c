package io.ridgeline.it.workflows;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.process.ProcessRunner;
import io.ridgeline.client.typed.TypedClient;
import io.ridgeline.it.process.Cli;
import io.ridgeline.it.process.TestEnvironment;
import io.ridgeline.it.workflows.Orders.Noted;
import io.ridgeline.it.workflows.Orders.Told;
import io.ridgeline.testkit.TestStore;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/// `ridgeline process`.
class ProcessCommandsIT {
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private final AtomicBoolean isBroken = new AtomicBoolean(true);

    private Consumer<String> failingAt(String bad) {
        return text -> {
            if (text.equals(bad) && isBroken.get()) {
                throw new IllegalStateException("no " + text);
            }
        };
    }

    @Test
    void failuresOfAllStepsAreShownAndRetriedByKey() {
        var process =
                Orders.process(failingAt("decision"))
                        .onEvent(
                                Noted.class,
                                (event, _, _) -> failingAt("provider").accept(event.text()))
                        .build();
        try (TestStore store = TestStore.start();
                var _ =
                        ProcessRunner.builder(store.client(), process)
                                .attempts(1)
                                .build()
                                .start()) {
            RidgelineClient client = store.client();
            Cli cli =
                    Cli.inThisJvm(
                            TestEnvironment.folder(getClass(), "cli"),
                            Integer.parseInt(store.servers().replaceAll(".*:", "")));
            client.group("other.decisions").streamPrefix("unused-").create();
            TypedClient.of(client)
                    .events(Orders.Input.class)
                    .append(
                            "in-1",
                            List.of(
                                    new Told("7", "arm"),
                                    new Told("7", "decision"),
                                    new Told("8", "provider"),
                                    new Told("9", "end")))
                    .send();
            await().atMost(PATIENCE)
                    .until(() -> cli.json("process", "list").get("parked").asInt() == 2);
            await().atMost(PATIENCE)
                    .until(() ->
                            cli.json("process", "show", "orders", "9")
                                    .get("state")
                                    .asText()
                                    .equals("ENDED"));

            assertThat(cli.run("process", "list").out()).containsPattern("orders +running +1 .* 2");
            assertThat(cli.run("process", "show", "orders").out())
                    .containsPattern("7 +decision +1 .*IllegalStateException")
                    .containsPattern("8 +handler +1 .*no provider");
            assertThat(cli.run("process", "show", "orders", "7").out())
                    .contains("instance 7 of process orders: parked", "{\"text\":\"arm\"}")
                    .containsPattern("timeout +Due")
                    .doesNotContain("ProcessInputDecided", "no provider");
            JsonNode instance = cli.json("process", "show", "orders", "8");
            assertThat(instance.at("/events/0/data/text").asText()).isEqualTo("provider");
            assertThat(instance.at("/failures/0/step").asText()).isEqualTo("handler");
            assertThat(cli.run("process", "show", "other").err()).contains("no process 'other'");
            assertThat(cli.run("process", "show", "orders", "6").err())
                    .contains("no input with the key '6'");
            assertThat(cli.run("process", "retry", "orders").err()).contains("or use --all");

            isBroken.set(false);
            assertThat(cli.run("process", "retry", "orders", "7", "9").err())
                    .contains("'9' of process orders is not parked");
            assertThat(cli.json("process", "retry", "orders", "7").get("failures")).hasSize(1);
            assertThat(cli.json("process", "retry", "orders", "--all").get("failures")).hasSize(1);
            store.awaitIdle(PATIENCE);
            assertThat(cli.run("process", "show", "orders", "7").out())
                    .contains(": active", "nothing is parked");

            client.append("in-bad").event("Told", "[]").send();
            await().atMost(PATIENCE)
                    .until(() ->
                            cli.json("process", "list").get("state").asText().equals("STOPPED"));
            assertThat(cli.run("process", "show", "orders").out())
                    .containsPattern("in-bad. +routing");
            assertThat(cli.run("process", "show", "orders", "7").err())
                    .contains("stopped for all instances");
        }
    }
}
