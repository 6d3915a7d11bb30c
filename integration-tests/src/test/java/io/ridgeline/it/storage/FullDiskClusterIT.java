package io.ridgeline.it.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ridgeline.admin.Admin;
import io.ridgeline.client.Erase;
import io.ridgeline.client.ErrorCode;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.RidgelineException;
import io.ridgeline.it.process.Cli;
import io.ridgeline.it.process.Findings;
import io.ridgeline.it.process.LocalCluster;
import io.ridgeline.it.process.Processes;
import io.ridgeline.it.process.TestEnvironment;
import io.ridgeline.it.process.TmpfsDisk;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Fills the disks of two of three nodes, one after the other. Only root can mount them.
@Tag("long")
@Processes
class FullDiskClusterIT {
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    /// Less than the 6 MiB that a node with these segments keeps for deleting.
    private static final int FREE_BYTES = 5 << 20;

    private final Path folder = TestEnvironment.folder(FullDiskClusterIT.class, "cluster");
    private final List<TmpfsDisk> disks = new ArrayList<>();
    private final LocalCluster cluster =
            LocalCluster.of(
                    folder,
                    3,
                    launcher ->
                            launcher.with("ridgeline.partitions", "1")
                                    .with("ridgeline.storage.file.segment-size", "2M"));
    private final RidgelineClient client =
            RidgelineClient.builder().servers(cluster.addresses()).timeout(PATIENCE).build();

    @AfterEach
    void stop() {
        client.close();
        cluster.close();
        disks.forEach(TmpfsDisk::close);
    }

    @Test
    void writesGoOnWhileAQuorumHasSpaceAndDeletingAfterThat() {
        List.of(1, 2)
                .forEach(node -> TmpfsDisk.mount(cluster.disk(node), 64).ifPresent(disks::add));
        assumeTrue(disks.size() == 2, "no file system can be mounted here");
        cluster.start();
        client.append("customer").event("Registered", "{}").send();
        eventually(() -> {
            Admin.of(client).transfer(0, "n1");
            assertThat(cluster.coordinators(1)).containsEntry(0, 1);
        });

        disks.get(0).fillExcept(FREE_BYTES);
        Findings.awaitSick(cluster.node(1), "its disk is full; other nodes coordinate");
        eventually(() -> assertThat(isStored()).isTrue());

        disks.get(1).fillExcept(FREE_BYTES);
        Findings.awaitSick(cluster.node(2), "its disk is full; it keeps its callers");
        eventually(() -> assertThat(cluster.coordinators(3)).containsEntry(0, 3));
        assertThat(isStored()).as("an append at the only node with space").isFalse();
        assertThat(client.erasures().erase(Erase.stream("customer")).events()).isOne();
        Cli.inThisJvm(folder, cluster.node(3).port())
                .lines("erase", "--stream", "customer", "--yes", "--wait");

        disks.forEach(TmpfsDisk::free);
        eventually(() -> assertThat(isStored()).isTrue());
        Findings.awaitHealthy(client);
    }

    /// {@return false if an append is refused for lack of space}
    private boolean isStored() {
        try {
            client.append("order").event("Placed", "{}").send();
            return true;
        } catch (RidgelineException e) {
            assertThat(e.code()).isEqualTo(ErrorCode.STORAGE_FULL);
            return false;
        }
    }

    private void eventually(Runnable assertion) {
        cluster.logOnFailure(() ->
                Awaitility.await()
                        .atMost(PATIENCE)
                        .pollInterval(Duration.ofMillis(250))
                        .ignoreExceptionsInstanceOf(RidgelineException.class)
                        .untilAsserted(assertion::run));
    }
}
