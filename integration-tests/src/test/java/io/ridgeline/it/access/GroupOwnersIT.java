package io.ridgeline.it.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.stub.MetadataUtils;
import io.ridgeline.admin.Admin;
import io.ridgeline.api.v1.AdvanceGroupRequest;
import io.ridgeline.api.v1.ConsumerGroupsGrpc;
import io.ridgeline.api.v1.HealthFinding;
import io.ridgeline.api.v1.OrderStart;
import io.ridgeline.client.AccessDeniedException;
import io.ridgeline.client.Group;
import io.ridgeline.client.GroupMember;
import io.ridgeline.client.GroupStatus;
import io.ridgeline.client.ParkedSelection;
import io.ridgeline.client.ParkedStream;
import io.ridgeline.client.Position;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.it.process.Cli;
import io.ridgeline.it.process.CommandTree;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.Outcome;
import io.ridgeline.it.process.TestEnvironment;
import io.ridgeline.it.wire.Http;
import io.ridgeline.it.wire.KurrentDbCalls;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// A group belongs to one application, and only readers see the errors of its handlers.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class GroupOwnersIT {
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final ConditionFactory AWAIT = Awaitility.await().atMost(PATIENCE);

    private final Path folder = TestEnvironment.folder(GroupOwnersIT.class, "node");
    private final Path users = folder.resolve("users.properties");
    private final Map<String, String> tokens = addUsers();
    private final Node node = start("data");
    private final RidgelineClient admin = connect(node, "root");
    private final RidgelineClient billing = connect(node, "billing");
    private final RidgelineClient analyst = connect(node, "analyst");
    private final RidgelineClient operator = connect(node, "ops");

    private Map<String, String> addUsers() {
        Map<String, String> added = new HashMap<>();
        Map.of("root", "admin", "billing", "writer", "analyst", "reader", "ops", "operator")
                .forEach((name, role) ->
                        added.put(name, Cli.addUser(folder, users, name, "--role", role)));
        return added;
    }

    private Node start(String data) {
        return Node.on(folder.resolve(data))
                .with("ridgeline.partitions", "1")
                .with("ridgeline.auth.users", users.toString())
                .start();
    }

    private String token(String user) {
        return Objects.requireNonNull(tokens.get(user));
    }

    private RidgelineClient connect(Node to, String user) {
        return RidgelineClient.builder()
                .servers("127.0.0.1:" + to.port())
                .token(token(user))
                .timeout(PATIENCE)
                .build();
    }

    private Channel channel(String user) {
        Metadata headers = new Metadata();
        headers.put(
                Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER),
                "Bearer " + token(user));
        return ClientInterceptors.intercept(
                node.channel(), MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    private Outcome run(Node at, String user, String... arguments) {
        return CommandTree.start(
                        List.of(arguments),
                        Map.of(
                                "RIDGELINE_SERVER",
                                "127.0.0.1:" + at.port(),
                                "RIDGELINE_TOKEN",
                                token(user)))
                .await();
    }

    private String good(Node at, String user, String... arguments) {
        Outcome outcome = run(at, user, arguments);
        assertThat(outcome.exit()).as("%s", outcome).isZero();
        return outcome.out();
    }

    @AfterAll
    void stop() {
        List.of(admin, billing, analyst, operator).forEach(RidgelineClient::close);
        node.close();
    }

    private static Group group(RidgelineClient client, String name) {
        return client.group(name).streamPrefix(name + "-");
    }

    private static void assertDenied(ThrowingCallable call) {
        assertThatThrownBy(call).isInstanceOf(AccessDeniedException.class);
    }

    @Test
    void othersCanWatchAGroupButNeitherTakeItsEventsNorChangeIt() {
        group(billing, "bills").create();
        Position write = billing.append("bills-1").event("Placed", "{}").send().position();

        assertDenied(() -> group(analyst, "bills").start(_ -> {}));
        assertDenied(() -> analyst.group("bills").existing().start(_ -> {}));
        assertDenied(() -> group(admin, "bills").start(_ -> {}));
        assertDenied(() -> group(analyst, "bills").attempts(1).create());
        assertDenied(() -> analyst.groups().setLabels("bills", Map.of("a", "b")));
        assertDenied(() -> analyst.groups().grant("bills", "analyst"));
        assertDenied(() -> analyst.groups().claim("bills", "analyst"));
        AdvanceGroupRequest advance =
                AdvanceGroupRequest.newBuilder()
                        .setGroup("bills")
                        .setTo(OrderStart.newBuilder().setOrdinal(1))
                        .build();
        assertThatThrownBy(() ->
                        ConsumerGroupsGrpc.newBlockingStub(channel("analyst"))
                                .advanceGroup(advance))
                .hasMessageContaining("belongs to user billing");
        Http.problem(
                new Http(node.managementPort())
                        .given()
                        .header("Authorization", "Bearer " + token("analyst"))
                        .post("/groups/bills/members"),
                403,
                "PERMISSION_DENIED");
        assertThat(run(node, "analyst", "group", "consume", "bills", "--count=1").err())
                .contains("ridgeline group grant bills analyst");

        assertThat(good(node, "analyst", "group", "show", "bills"))
                .containsPattern("owner +billing");
        assertThat(group(operator, "bills").attempts(3).create().isChanged()).isTrue();
        assertThat(good(node, "billing", "group", "consume", "bills", "--count=1", "--json"))
                .contains("bills-1");
        analyst.group("bills").await(write, PATIENCE);
    }

    @Test
    void aPersistentSubscriptionHasAnOwnerToo() {
        assertThat(
                        KurrentDbCalls.call(
                                channel("billing"), "persistentsubscriptions/create", "mails"))
                .isEqualTo(Status.Code.OK);

        assertThat(KurrentDbCalls.call(channel("analyst"), "persistentsubscriptions/read", "mails"))
                .isEqualTo(Status.Code.PERMISSION_DENIED);
        assertThat(
                        KurrentDbCalls.call(
                                channel("analyst"), "persistentsubscriptions/getinfo", "mails"))
                .isEqualTo(Status.Code.OK);
        assertThat(KurrentDbCalls.call(channel("billing"), "persistentsubscriptions/read", "mails"))
                .isEqualTo(Status.Code.OK);
    }

    @Test
    void aGrantAdmitsAMemberUntilItIsRevoked() {
        group(billing, "shared").create();
        good(node, "billing", "group", "grant", "shared", "analyst");
        try (GroupMember member = group(analyst, "shared").start(_ -> {})) {
            Position write = billing.append("shared-1").event("Placed", "{}").send().position();
            billing.group("shared").await(write, PATIENCE);
            assertDenied(() -> analyst.groups().grant("shared", "root"));

            good(node, "billing", "group", "revoke", "shared", "analyst");
            assertThat(member.done())
                    .failsWithin(PATIENCE)
                    .withThrowableThat()
                    .withCauseInstanceOf(AccessDeniedException.class);
        }
    }

    @Test
    void theGroupOfAnOperatorIsOpenAndListedUntilItIsClaimed() {
        group(operator, "open").create();
        group(analyst, "open").start(_ -> {}).close();
        AWAIT.until(this::withoutOwner, messages -> messages.contains("group open "));
        assertThatThrownBy(() -> analyst.groups().grant("open", "analyst"))
                .hasMessageContaining("ridgeline group claim open");
        assertDenied(() -> analyst.groups().claim("open", "analyst"));

        good(node, "ops", "group", "claim", "open", "--owner", "billing");

        assertDenied(() -> group(analyst, "open").start(_ -> {}));
        AWAIT.until(this::withoutOwner, messages -> !messages.contains("group open "));
    }

    private String withoutOwner() {
        return Admin.of(admin).monitoring().nodes().byNode().values().stream()
                .flatMap(details -> details.getFindingsList().stream())
                .filter(finding -> finding.getCode().equals("GROUP_WITHOUT_OWNER"))
                .map(HealthFinding::getMessage)
                .toList()
                .toString();
    }

    @Test
    void aRestoreKeepsOwnersAndGrants() {
        group(billing, "saved").create();
        billing.groups().grant("saved", "root");
        String backups = folder.resolve("backups").toString();
        good(node, "root", "backup", "create", backups);

        try (Node copy = start("restored");
                RidgelineClient other = connect(copy, "analyst")) {
            good(copy, "root", "restore", backups);
            assertThat(other.groups().status("saved"))
                    .returns("billing", GroupStatus::owner)
                    .returns(List.of("root"), GroupStatus::grants);
            assertDenied(() -> group(other, "saved").start(_ -> {}));
        }
    }

    @Test
    void onlyReadersSeeTheErrorsOfHandlers() {
        billing.append("failing-1").event("Placed", "\"secret\"").send();
        try (GroupMember _ =
                group(billing, "failing")
                        .attempts(1)
                        .start(event -> {
                            throw new IllegalStateException(event.dataText());
                        })) {
            AWAIT.until(() ->
                    analyst.groups().parked("failing", "", 0).streams().stream()
                            .anyMatch(parked -> parked.error().contains("secret")));
        }

        assertThat(operator.groups().parked("failing", "", 0).streams())
                .map(ParkedStream::error)
                .containsExactly("");
        assertThat(operator.groups().skip("failing", ParkedSelection.ALL, true))
                .map(ParkedStream::error)
                .containsExactly("");
        assertThat(Admin.of(operator).monitoring().diagnostics().byNode().toString())
                .doesNotContain("\"secret\"");
        assertThat(operator.groups().retry("failing", ParkedSelection.ALL))
                .map(ParkedStream::error)
                .containsExactly("");
    }
}
