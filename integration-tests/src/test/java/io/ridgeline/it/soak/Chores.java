package io.ridgeline.it.soak;

import static io.ridgeline.it.soak.Activities.persistently;
import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.api.v1.UserInfo;
import io.ridgeline.client.AccessDeniedException;
import io.ridgeline.client.LayoutChange;
import io.ridgeline.client.Lineage;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import io.ridgeline.client.Users;
import io.ridgeline.it.process.ByteSearch;
import io.ridgeline.it.process.Cli;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.Outcome;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Random;

/// The work of an operator: backups, splits and merges, and new tokens.
final class Chores implements AutoCloseable {
    private static final String BACKUPS = "backups";
    private static final String USER = "auditor";
    private static final int FULL_BACKUP_EVERY = 6;
    private static final int WRONG_USAGE = 2;

    private final Endpoints endpoints;
    private final RidgelineClient client;
    private final int partitions;
    private int backups;

    Chores(Endpoints endpoints, Activities activities) throws Exception {
        this.endpoints = endpoints;
        client = endpoints.connect();
        partitions = client.lineage().live().size();
        client.users()
                .add(
                        UserInfo.newBuilder().setName(USER).addRoles("reader").build(),
                        Users.newToken());
        activities.repeat("backup", Duration.ofMinutes(5), _ -> backUp());
        activities.repeat("split or merge", Duration.ofMinutes(6), this::splitOrMerge);
        activities.repeat("new token", Duration.ofSeconds(30), _ -> rotateToken());
    }

    /// A command may fail during a fault, and must then succeed when it is repeated.
    private void run(String... arguments) throws Exception {
        persistently(() -> {
            Outcome outcome = endpoints.run(arguments);
            assertThat(outcome.exit()).as("%s", outcome).isNotEqualTo(WRONG_USAGE);
            assertThat(outcome.err()).doesNotContain("INTERNAL", "DAMAGED");
            if (outcome.exit() != 0) {
                System.out.println("soak: repeating " + List.of(arguments) + ": " + outcome.err());
                throw new IOException(List.of(arguments) + ": " + outcome);
            }
            return outcome;
        });
    }

    private void backUp() throws Exception {
        if (++backups % FULL_BACKUP_EVERY != 0) {
            run("backup", "create", BACKUPS);
            return;
        }
        run("backup", "create", BACKUPS, "--full");
        pruneAndScrub();
    }

    private void pruneAndScrub() throws Exception {
        run("backup", "prune", BACKUPS, "--keep", "20min", "--yes");
        run("backup", "scrub", BACKUPS);
    }

    /// Takes the partitions with the fewest ancestors, since their generations are limited.
    private void splitOrMerge(Random random) throws Exception {
        Lineage lineage = persistently(client::lineage);
        List<Integer> live = new ArrayList<>(lineage.live());
        Collections.shuffle(live, random);
        live.sort(Comparator.comparingInt(each -> lineage.ancestorsOf(List.of(each)).size()));
        int parent = live.getFirst();
        LayoutChange change =
                live.size() > partitions
                        ? LayoutChange.merge(parent, live.get(1))
                        : LayoutChange.split(parent);
        persistently(() -> client.operations().changeLayout(change));
        Activities.await(
                "the end of partition " + parent,
                () ->
                        !client.lineage().live().contains(parent)
                                && client.operations().layout().settled());
    }

    /// Also opens and drops a connection with a subscription.
    private void rotateToken() throws Exception {
        String token = Users.newToken();
        persistently(() -> client.users().rotate(USER, token, Duration.ZERO));
        Activities.await(
                "a login with the new token",
                () -> {
                    try (RidgelineClient auditor = endpoints.connect(token)) {
                        auditor.subscribe(Source.all()).fromEnd().start(_ -> {});
                        return auditor.read(Source.all()).limit(1).first().isPresent();
                    } catch (AccessDeniedException _) {
                        // A node that was cut off learns the token when it connects.
                        return false;
                    }
                });
    }

    /// Requires that the backups hold no erased content, and bring back a ledger that no longer
    /// grows. Call it after the last erasure.
    void finish(Ledger ledger, Received restored) throws Exception {
        pruneAndScrub();
        run("backup", "verify", BACKUPS);
        Path folder = endpoints.folder();
        assertThat(ByteSearch.inBackups(folder.resolve(BACKUPS), Deletions.SECRET)).isEmpty();
        try (Node node =
                        Node.on(folder.resolve("restored/data"))
                                .with("ridgeline.partitions", Integer.toString(partitions))
                                .start();
                RidgelineClient reader = RidgelineClient.connect("127.0.0.1:" + node.port())) {
            Outcome outcome =
                    new Cli(folder, node.port())
                            .command("restore", BACKUPS)
                            .run(Duration.ofMinutes(20));
            assertThat(outcome.exit()).as("%s", outcome).isZero();
            restored.replay(reader);
        }
        restored.requireAll(ledger);
    }

    @Override
    public void close() {
        client.close();
    }
}
