package io.ridgeline.it.soak;

import static io.ridgeline.it.soak.Activities.persistently;
import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.api.v1.UserInfo;
import io.ridgeline.client.AccessDeniedException;
import io.ridgeline.client.ErrorCode;
import io.ridgeline.client.LayoutChange;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.RidgelineException;
import io.ridgeline.client.Source;
import io.ridgeline.client.Users;
import io.ridgeline.it.process.ByteSearch;
import io.ridgeline.it.process.Outcome;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/// The work of an operator: backups, splits and merges, and new tokens.
final class Chores implements AutoCloseable {
    private static final String BACKUPS = "backups";
    private static final String USER = "auditor";
    private static final int FULL_BACKUP_EVERY = 6;

    private final Endpoints endpoints;
    private final RidgelineClient client;
    private final int partitions;
    private int backups;

    Chores(Endpoints endpoints, Activities activities) throws Exception {
        this.endpoints = endpoints;
        client = endpoints.connect();
        partitions = client.lineage().live().size();
        client.users()
                .add(UserInfo.newBuilder().setName(USER).addRoles("reader").build(), Users.newToken());
        activities.repeat("backup", Duration.ofMinutes(5), _ -> backUp());
        activities.repeat("split or merge", Duration.ofMinutes(6), this::splitOrMerge);
        activities.repeat("new token", Duration.ofSeconds(30), _ -> rotateToken());
    }

    /// A command may fail during a fault, and must then succeed when it is repeated.
    private void run(String... arguments) throws Exception {
        persistently(() -> {
            Outcome outcome = endpoints.run(arguments);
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
        run("backup", "prune", BACKUPS, "--keep", "20m", "--yes");
        run("backup", "scrub", BACKUPS);
    }

    private void splitOrMerge(Random random) throws Exception {
        List<Integer> live = new ArrayList<>(persistently(client::lineage).live());
        Collections.shuffle(live, random);
        int parent = live.getFirst();
        // A change with an unknown outcome is repeated only while the layout is the same.
        LayoutChange change =
                (live.size() > partitions
                                ? LayoutChange.merge(parent, live.getLast())
                                : LayoutChange.split(parent))
                        .ifVersion(persistently(client.operations()::layout).version());
        try {
            persistently(() -> client.operations().changeLayout(change));
        } catch (RidgelineException e) {
            if (e.code() != ErrorCode.VERSION_CONFLICT) {
                throw e;
            }
        }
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
        Activities.await("a login with the new token", () -> {
            try (RidgelineClient auditor = endpoints.connect(token)) {
                auditor.subscribe(Source.all()).fromEnd().start(_ -> {});
                return auditor.read(Source.all()).limit(1).first().isPresent();
            } catch (AccessDeniedException _) {
                // A node that was cut off learns the token when it connects.
                return false;
            }
        });
    }

    /// Requires that the backups restore, and hold no erased content. Call it after the last
    /// erasure.
    void finish() {
        for (String[] command :
                List.of(
                        new String[] {"backup", "scrub", BACKUPS},
                        new String[] {"backup", "verify", BACKUPS, "--restore"})) {
            Outcome outcome = endpoints.run(command);
            assertThat(outcome.exit()).as("%s", outcome).isZero();
        }
        assertThat(ByteSearch.inBackups(endpoints.folder().resolve(BACKUPS), Deletions.SECRET))
                .isEmpty();
    }

    @Override
    public void close() {
        client.close();
    }
}
