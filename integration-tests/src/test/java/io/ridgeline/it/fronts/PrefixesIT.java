package io.ridgeline.it.fronts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ridgeline.admin.Admin;
import io.ridgeline.admin.Users;
import io.ridgeline.api.v1.NodeDetails;
import io.ridgeline.api.v1.UserInfo;
import io.ridgeline.client.AccessDeniedException;
import io.ridgeline.client.GroupMember;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RetentionRule;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import io.ridgeline.client.Subscription;
import io.ridgeline.it.fronts.Driver.Kind;
import io.ridgeline.it.fronts.Driver.Option;
import io.ridgeline.it.fronts.Driver.Seen;
import io.ridgeline.it.process.Cli;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.TestEnvironment;
import io.ridgeline.it.wire.Http;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A final `*` in a prefix stands for anything, and a final space is refused, wherever a prefix is
/// given.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PrefixesIT {
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final String SPACE = "ends with a space";

    private final Path folder = TestEnvironment.folder(PrefixesIT.class, "node");
    private final Node node =
            Node.on(folder.resolve("data"))
                    .with("ridgeline.partitions", "2")
                    .with("ridgeline.retention.interval", "1s")
                    .start();
    private final RidgelineClient client = RidgelineClient.connect("127.0.0.1:" + node.port());
    private final Http http = new Http(node.managementPort());
    private final Console console = new Console(node.managementPort());
    private final Cli cli = Cli.inThisJvm(folder, node.port());

    @BeforeAll
    void append() {
        List.of("order-1", "order-*2", "other-1")
                .forEach(stream -> client.append(stream).event("T", "{}").send());
    }

    @AfterAll
    void stop() {
        client.close();
        node.close();
    }

    @ParameterizedTest
    @EnumSource
    void inReadsAndLists(Kind kind) {
        try (Driver front = Driver.of(kind, node)) {
            if (kind != Kind.CLI) {
                assertThat(front.readAll(Option.PREFIX, "order-*"))
                        .map(Seen::stream)
                        .containsExactly("order-1", "order-*2");
                assertThat(front.readAll(Option.PREFIX, "order-**"))
                        .map(Seen::stream)
                        .containsExactly("order-*2");
                assertThat(front.readAll(Option.PREFIX, "*"))
                        .map(Seen::stream)
                        .contains("order-1", "other-1");
                assertThatThrownBy(() -> front.readAll(Option.PREFIX, "order- "))
                        .hasMessageContaining(SPACE);
            }
            if (kind != Kind.KURRENTDB) {
                assertThat(front.list("order-*")).containsExactly("order-*2", "order-1");
                assertThat(front.list("order-**")).containsExactly("order-*2");
                assertThatThrownBy(() -> front.list("order- ")).hasMessageContaining(SPACE);
            }
        }
    }

    @Test
    void inReadsOfAKeyAndSubscriptions() {
        assertThat(client.read(Source.key("order-1")).streamPrefix("order-*").stream()).hasSize(1);
        assertThat(cli.run("subscribe", "--all", "--until-live", "--prefix", "order-*").out())
                .contains("order-1", "order-*2");
        List<RecordedEvent> events = new CopyOnWriteArrayList<>();
        try (Subscription _ =
                client.subscribe(Source.all()).streamPrefix("order-*").start(events::add)) {
            Awaitility.await().atMost(PATIENCE).until(() -> events.size() == 2);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"events", "streams", "recent"})
    void inTheConsole(String request) {
        assertThat(console.ask(request, "{'prefix':'order-*'}").asString())
                .contains("order-1", "order-*2")
                .doesNotContain("other-1");
        assertThat(console.ask(request, "{'prefix':'order- '}").asString()).contains(SPACE);
    }

    @Test
    void inGroups() {
        client.group("by-java").streamPrefix("order-*").create();
        cli.json("group", "create", "by-cli", "--all", "--prefix", "order-*");
        http.with("{'filter':{'prefixes':['order-*']}}")
                .put("/groups/by-http")
                .then()
                .statusCode(200);
        console.ask(
                "create-group",
                "{'group':'by-console','mode':'exclusive','from':'start','prefixes':'order-*'}");

        for (String name : List.of("by-java", "by-cli", "by-http", "by-console")) {
            assertThat(client.groups().status(name).streamPrefixes()).containsExactly("order-");
        }
        assertThat(console.ask("groups", "{'prefix':'by-j*'}").asString()).contains("by-java");
        assertThat(consume("by-java", "order-*", 2))
                .containsExactlyInAnyOrder("order-1", "order-*2");
        assertThatThrownBy(() -> client.group("space").streamPrefix("order- ").create())
                .hasMessageContaining(SPACE);
    }

    /// Release 0.5 stored `order-*` as this test stores `order-**`.
    @Test
    void aStoredFilterKeepsItsStarAndIsReported() {
        client.group("stored").streamPrefix("order-**").create();

        assertThat(consume("stored", "order-*", 1)).containsExactly("order-*2");
        assertThat(client.groups().status("stored").streamPrefixes()).containsExactly("order-*");
        awaitFinding(client, "group stored");
    }

    private List<String> consume(String group, String prefix, int count) {
        List<String> streams = new CopyOnWriteArrayList<>();
        try (GroupMember _ =
                client.group(group)
                        .streamPrefix(prefix)
                        .start(event -> streams.add(event.stream()))) {
            Awaitility.await().atMost(PATIENCE).until(() -> streams.size() >= count);
        }
        return streams;
    }

    @Test
    void inRules() {
        client.retention().set(RetentionRule.ofPrefix("log-*").withMaxCount(5));
        assertThat(client.retention().list("log-1"))
                .map(RetentionRule::prefix)
                .containsExactly("log-");
        client.retention().remove(RetentionRule.ofPrefix("log-*"));
        assertThat(client.retention().list("log-1")).isEmpty();
        assertThatThrownBy(() -> client.retention().set(RetentionRule.ofPrefix("log- ")))
                .hasMessageContaining(SPACE);
    }

    @Test
    void aStoredRuleKeepsItsStarAndIsReported() {
        client.retention().set(RetentionRule.ofPrefix("old-**").withMaxCount(5));
        awaitFinding(client, "rules of retention");

        // A script that ran before must not begin to delete the events of other streams.
        client.retention().set(RetentionRule.ofPrefix("old-*").withMaxCount(1));
        assertThat(client.retention().list("old-1")).isEmpty();
        client.retention().remove(RetentionRule.ofPrefix("old-*"));
        assertThat(client.retention().list("old-*1")).isEmpty();
    }

    @Test
    void inRightsUnlessTheyAreStored() {
        Path users = folder.resolve("users.properties");
        String rootToken = Cli.addUser(folder, users, "root", "--role", "admin");
        String oldToken =
                Cli.addUser(folder, users, "old", "--role", "writer", "--streams", "order-*");
        String newToken = Users.newToken();
        try (Node guarded =
                        Node.on(folder.resolve("guarded"))
                                .with("ridgeline.partitions", "1")
                                .with("ridgeline.auth.users", users.toString())
                                .start();
                JavaDriver root = JavaDriver.connect(guarded.port(), rootToken);
                JavaDriver old = JavaDriver.connect(guarded.port(), oldToken);
                JavaDriver added = JavaDriver.connect(guarded.port(), newToken)) {
            Admin.of(root.client())
                    .users()
                    .add(
                            UserInfo.newBuilder()
                                    .setName("added")
                                    .addRoles("writer")
                                    .addStreams("order-*")
                                    .build(),
                            newToken);

            added.client().append("order-1").event("T", "{}").send();
            assertThatThrownBy(() -> added.client().append("other-1").event("T", "{}").send())
                    .isInstanceOf(AccessDeniedException.class);
            assertThatThrownBy(() -> old.client().append("order-1").event("T", "{}").send())
                    .isInstanceOf(AccessDeniedException.class);
            awaitFinding(root.client(), "user old");
        }
    }

    private static void awaitFinding(RidgelineClient asked, String text) {
        Awaitility.await()
                .atMost(PATIENCE)
                .untilAsserted(() ->
                        assertThat(Admin.of(asked).monitoring().nodes().byNode().values())
                                .flatMap(NodeDetails::getFindingsList)
                                .anyMatch(finding ->
                                        finding.getCode().equals("PREFIX_WITH_STAR")
                                                && finding.getMessage().contains(text)));
    }
}
