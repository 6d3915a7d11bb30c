package io.ridgeline.it.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ridgeline.admin.Admin;
import io.ridgeline.admin.Users;
import io.ridgeline.api.v1.AuditRecord;
import io.ridgeline.api.v1.ListAuditRecordsRequest;
import io.ridgeline.api.v1.UserInfo;
import io.ridgeline.client.AccessDeniedException;
import io.ridgeline.client.RetentionRule;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.it.process.Cli;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.TestEnvironment;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// Two users that are limited to `a-` and `b-` cannot harm each other.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("ci")
class TenantsIT {
    private final Path folder = TestEnvironment.folder(TenantsIT.class, "node");
    private final Path users = folder.resolve("users.properties");
    private final String adminToken = Cli.addUser(folder, users, "root", "--role", "admin");
    private final Node node =
            Node.on(folder.resolve("data"))
                    .with("ridgeline.partitions", "1")
                    .with("ridgeline.auth.users", users.toString())
                    .with("ridgeline.auth.shared-keys", "shared")
                    .start();
    private final RidgelineClient admin = connect(adminToken);
    private final RidgelineClient ann = tenant("ann", "a-");
    private final RidgelineClient bob = tenant("bob", "b-");

    private RidgelineClient connect(String token) {
        return RidgelineClient.builder()
                .servers("127.0.0.1:" + node.port())
                .token(token)
                .timeout(Duration.ofMinutes(1))
                .build();
    }

    private RidgelineClient tenant(String name, String prefix) {
        String token = Users.newToken();
        Admin.of(admin)
                .users()
                .add(
                        UserInfo.newBuilder()
                                .setName(name)
                                .addAllRoles(List.of("trimmer", "operator"))
                                .addStreams(prefix)
                                .build(),
                        token);
        return connect(token);
    }

    @AfterAll
    void stop() {
        List.of(ann, bob, admin).forEach(RidgelineClient::close);
        node.close();
    }

    @Test
    void isolatedKeysTakeNoWriteOfAnotherUser() {
        for (Runnable write :
                List.<Runnable>of(
                        () -> ann.append("a-1").partitionKey("b-1").event("T", "{}").send(),
                        () ->
                                ann.append("$$a-1")
                                        .partitionKey("b-1")
                                        .event("$metadata", "{}")
                                        .send(),
                        () -> ann.trim("a-1").partitionKey("b-1").keepLast(0).send())) {
            assertThatThrownBy(write::run)
                    .isInstanceOf(AccessDeniedException.class)
                    .hasMessageContainingAll("partition key b-1", "ridgeline.auth.shared-keys");
        }
        for (String key : List.of("a-2", "a", "shared")) {
            ann.append("a-1").partitionKey(key).event("T", "{}").send();
        }
    }

    @Test
    void theAuditRecordsOfOthersNameNoStream() {
        bob.retention().remove(RetentionRule.ofPrefix("b-secret"));
        ann.retention().remove(RetentionRule.ofPrefix("a-own"));

        assertThat(lastRequests(ann)).containsExactlyInAnyOrder("bob: ", "ann: prefix: \"a-own\"");
        assertThat(lastRequests(admin)).contains("bob: prefix: \"b-secret\"");
    }

    private static List<String> lastRequests(RidgelineClient viewer) {
        List<AuditRecord> records =
                Admin.of(viewer)
                        .monitoring()
                        .auditRecords(ListAuditRecordsRequest.newBuilder().setLimit(2).build())
                        .byNode()
                        .values()
                        .iterator()
                        .next();
        return records.stream()
                .map(record -> record.getUser() + ": " + record.getRequest())
                .toList();
    }

    @Test
    void aUserGetsHalfOfTheGroups() throws Exception {
        inParallel(1_000, i -> ann.group("a" + i).streamPrefix("a-").create());

        assertThatThrownBy(() -> ann.group("more").streamPrefix("a-").create())
                .hasMessageContaining(
                        "have 1,000 groups, and the remaining 1,000 are kept for others");
        ann.group("a0").streamPrefix("a-").attempts(3).create();
        bob.group("b").streamPrefix("b-").create();
    }

    private static void inParallel(int count, IntConsumer task) throws Exception {
        try (ExecutorService threads = Executors.newFixedThreadPool(16)) {
            for (Future<?> each :
                    IntStream.range(0, count)
                            .mapToObj(i -> threads.submit(() -> task.accept(i)))
                            .toList()) {
                each.get();
            }
        }
    }
}
