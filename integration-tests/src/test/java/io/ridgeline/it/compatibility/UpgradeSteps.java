package io.ridgeline.it.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ridgeline.client.AccessDeniedException;
import io.ridgeline.client.Append;
import io.ridgeline.client.ErrorCode;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.RidgelineException;
import io.ridgeline.client.SchemaDefinition;
import io.ridgeline.it.process.Cli;
import io.ridgeline.it.process.CommandTree;
import io.ridgeline.it.process.LocalCluster;
import io.ridgeline.it.process.Outcome;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/// The changelog's steps for schemas and groups, in a cluster with the users `root`, `shop` and
/// `analyst`.
final class UpgradeSteps {
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    private final LocalCluster cluster;
    private final String admin;
    private final String shop;
    private final String analyst;

    /// Turns the logins of a cluster on, before its start.
    UpgradeSteps(LocalCluster cluster, Path folder) {
        this.cluster = cluster;
        Path users = folder.resolve("users.properties");
        admin = Cli.addUser(folder, users, "root", "--role", "admin");
        shop = Cli.addUser(folder, users, "shop", "--role", "writer");
        analyst = Cli.addUser(folder, users, "analyst", "--role", "reader");
        cluster.numbers()
                .forEach(number ->
                        cluster.launcher(number)
                                .with("ridgeline.auth.users", users.toString())
                                .loggingIn(admin));
    }

    /// {@return the token of the application, whose group is `billing`}
    String shopToken() {
        return shop;
    }

    void registerASchema() {
        as(
                admin,
                client ->
                        client.schemas()
                                .register(
                                        "Counted",
                                        SchemaDefinition.jsonSchema("{\"maximum\": 1}")));
    }

    /// Requires that the cluster still takes what the previous release takes.
    void assertNothingIsEnforced() {
        as(
                shop,
                client -> {
                    mismatch(client).send();
                    client.group("early").streamPrefix("none-").create();
                });
        as(analyst, client -> client.group("early").existing().start(_ -> {}).close());
    }

    /// Looks at the mismatches, finishes the upgrade, and claims the group.
    void finish() {
        assertThat(run("group", "claim", "billing", "--owner", "shop").err())
                .contains("UPGRADE_REQUIRED");
        Outcome plan = run("upgrade", "finish", "--dry-run");
        assertThat(plan.err()).as("%s", plan).contains("of type Counted did not match");
        assertNothingIsEnforced();

        assertThat(run("upgrade", "finish", "--yes").exit()).isZero();
        cluster.eventually(
                PATIENCE,
                () ->
                        assertThat(run("health", "--json").out())
                                .contains("GROUP_WITHOUT_OWNER", "group billing"));
        cluster.eventually(
                PATIENCE,
                () ->
                        assertThat(run("group", "claim", "billing", "--owner", "shop").exit())
                                .isZero());

        as(
                analyst,
                client ->
                        assertThatThrownBy(() -> client.group("billing").existing().start(_ -> {}))
                                .isInstanceOf(AccessDeniedException.class));
        as(
                shop,
                client ->
                        cluster.eventually(
                                PATIENCE,
                                () ->
                                        assertThatThrownBy(mismatch(client)::send)
                                                .isInstanceOfSatisfying(
                                                        RidgelineException.class,
                                                        e ->
                                                                assertThat(e.code())
                                                                        .isEqualTo(
                                                                                ErrorCode
                                                                                        .SCHEMA_MISMATCH))));
    }

    private static Append mismatch(RidgelineClient client) {
        return client.append("counter").event("Counted", "2");
    }

    private void as(String token, Consumer<RidgelineClient> action) {
        try (RidgelineClient client =
                RidgelineClient.builder()
                        .servers(cluster.addresses())
                        .token(token)
                        .timeout(PATIENCE)
                        .build()) {
            action.accept(client);
        }
    }

    private Outcome run(String... arguments) {
        return CommandTree.start(
                        List.of(arguments),
                        Map.of("RIDGELINE_SERVER", cluster.addresses(), "RIDGELINE_TOKEN", admin))
                .await();
    }
}
