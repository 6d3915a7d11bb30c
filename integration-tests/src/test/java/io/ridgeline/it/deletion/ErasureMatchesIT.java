package io.ridgeline.it.deletion;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ridgeline.client.Erase;
import io.ridgeline.client.ErrorCode;
import io.ridgeline.client.EventKey;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.RidgelineException;
import io.ridgeline.client.Source;
import io.ridgeline.it.process.Cli;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.TestEnvironment;
import io.ridgeline.it.wire.Http;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// The node decides whether an erasure has matched, also for a user who may not read.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ErasureMatchesIT {
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private final Path folder = TestEnvironment.folder(ErasureMatchesIT.class, "node");
    private final Path users = folder.resolve("users.properties");
    private final String adminToken = Cli.addUser(folder, users, "root", "--role", "admin");
    private final String eraserToken = Cli.addUser(folder, users, "officer", "--role", "eraser");
    private final Node node =
            Node.on(folder.resolve("data"))
                    .with("ridgeline.partitions", "2")
                    .with("ridgeline.auth.users", users.toString())
                    .start();
    private final RidgelineClient admin = connect(adminToken);
    private final RidgelineClient eraser = connect(eraserToken);

    private RidgelineClient connect(String token) {
        return RidgelineClient.builder().servers("127.0.0.1:" + node.port()).token(token).build();
    }

    @AfterAll
    void stop() {
        admin.close();
        eraser.close();
        node.close();
    }

    @Test
    void aNameThatHasNeverExistedIsNotFound() {
        admin.append("customer-1").event("T", "{}").send();
        for (Erase wrong :
                List.of(
                        Erase.stream("costumer-1"),
                        Erase.stream("customer-1").underKey("shop"),
                        Erase.key("nobody"),
                        Erase.event(UUID.randomUUID()))) {
            assertThatThrownBy(() -> eraser.erasures().erase(wrong))
                    .isInstanceOfSatisfying(
                            RidgelineException.class,
                            e -> assertThat(e.code()).isEqualTo(ErrorCode.NOT_FOUND));
            assertThatThrownBy(() -> eraser.erasures().isFinished(wrong))
                    .hasMessageContaining("nothing is erased");
        }
    }

    @Test
    void aStreamUnderAKeyNeedsThatKey() {
        admin.append("customer-2").partitionKey("mall").event("T", "{}").send();

        assertThatThrownBy(() -> eraser.erasures().erase(Erase.stream("customer-2")))
                .hasMessageContaining("exists only under");
        assertThat(eraser.erasures().erase(Erase.stream("customer-2").underKey("mall")).events())
                .isOne();
    }

    @Test
    void aRepeatSucceedsAlsoForAStreamThatHadOnlyTimersOrIsTrimmed() {
        setTimer("reminders-ann", "pay", 900, "ann");
        admin.append("customer-3").event("T", "{}").send();
        admin.trim("customer-3").tombstone().send();

        for (String stream : List.of("reminders-ann", "customer-3")) {
            assertThat(eraser.erasures().erase(Erase.stream(stream)).events()).isOne();
            assertThat(eraser.erasures().erase(Erase.stream(stream)).events()).isZero();
            assertThat(eraser.erasures().erase(Erase.key(stream)).events()).isZero();
            awaitFinished(Erase.stream(stream));
        }
    }

    @Test
    void theEventOfATimerIsErasedWithTheRecordThatHasSetIt() throws IOException {
        UUID first = fire("first-secret", 1);
        UUID second = fire("second-secret", 2);
        UUID _ = fire("third-secret", 3);

        for (Erase event :
                List.of(
                        Erase.event(first),
                        Erase.events(List.of(new EventKey("order-1", second))))) {
            assertThat(eraser.erasures().erase(event).events()).isEqualTo(2);
            awaitFinished(event);
        }

        StringBuilder content = new StringBuilder();
        try (Stream<Path> files = Files.walk(node.data())) {
            for (Path file :
                    files.filter(each -> each.getFileName().toString().startsWith("segment-"))
                            .toList()) {
                content.append(Files.readString(file, StandardCharsets.ISO_8859_1));
            }
        }
        assertThat(
                        Stream.of("first-secret", "second-secret", "third-secret")
                                .filter(secret -> content.indexOf(secret) >= 0))
                .containsExactly("third-secret");
    }

    private UUID fire(String secret, int count) {
        setTimer("order-1", "remind", 0, secret);
        return Awaitility.await()
                .atMost(PATIENCE)
                .until(
                        () -> admin.read(Source.stream("order-1")).stream().toList(),
                        events -> events.size() == count)
                .getLast()
                .id();
    }

    private void setTimer(String stream, String name, int delaySeconds, String secret) {
        new Http(node.managementPort())
                .with(
                        "{'type':'Due','delaySeconds':%d,'metadata':{'to':'%s'}}"
                                .formatted(delaySeconds, secret))
                .header("Authorization", "Bearer " + adminToken)
                .put("/streams/" + stream + "/timers/" + name)
                .then()
                .statusCode(204);
    }

    private void awaitFinished(Erase selection) {
        Awaitility.await().atMost(PATIENCE).until(() -> eraser.erasures().isFinished(selection));
    }
}
