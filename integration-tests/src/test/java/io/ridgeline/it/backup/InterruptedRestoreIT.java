package io.ridgeline.it.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ridgeline.admin.Admin;
import io.ridgeline.admin.LayoutChange;
import io.ridgeline.api.v1.BackupPoint;
import io.ridgeline.api.v1.StoredTransaction;
import io.ridgeline.cli.backup.BackupChain;
import io.ridgeline.cli.backup.BackupFolder;
import io.ridgeline.cli.backup.BackupWriter;
import io.ridgeline.cli.backup.RestorePlan;
import io.ridgeline.cli.backup.Restorer;
import io.ridgeline.cli.output.WorkCounter;
import io.ridgeline.client.Appender;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.RidgelineException;
import io.ridgeline.client.Source;
import io.ridgeline.it.process.LocalCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Interrupts one restore again and again: the command after each page, and the node now and then,
/// while pages of other partitions are under way.
class InterruptedRestoreIT {
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final int STREAMS = 20;
    private static final int KILL_EVERY = 5;

    @TempDir Path folder;

    @Test
    void aRestoreLosesNothingWhereverItIsInterrupted() throws IOException {
        try (LocalCluster original = node("original").start();
                LocalCluster target = node("target").start();
                RidgelineClient source = connect(original);
                RidgelineClient restored = connect(target)) {
            // Partition 1 has two files, and the children of partition 0 have several pages.
            write(source, 14);
            Admin.of(source).changeLayout(LayoutChange.split(0));
            await().atMost(PATIENCE).until(() -> Admin.of(source).layout().settled());
            write(source, 12);
            BackupFolder backups = new BackupFolder(folder.resolve("backups"));
            Attempt saving = new Attempt(() -> {});
            var _ = BackupWriter.create(source, backups, false, saving);
            assertThat(saving.left).hasValue(0);
            BackupChain chain = new BackupChain(backups);
            RestorePlan plan = RestorePlan.of(chain, chain.newest());

            int interruptions = 0;
            while (!restore(restored, plan, target, interruptions % KILL_EVERY == 1)) {
                assertThat(++interruptions).isLessThan(200);
            }

            assertThat(interruptions).isGreaterThan(2 * KILL_EVERY);
            for (int partition : source.lineage().partitions()) {
                assertThat(transactions(restored, partition))
                        .isEqualTo(transactions(source, partition));
            }
            assertThat(restored.read(Source.stream("s0")).stream()).hasSize(26);
            assertThat(restored.append("s0").event("After", "{}").send().lastVersion())
                    .isEqualTo(26);
        }
    }

    /// {@return whether the restore is finished} It ends after its first page.
    private static boolean restore(
            RidgelineClient client, RestorePlan plan, LocalCluster target, boolean killsNode) {
        AtomicInteger pages = new AtomicInteger();
        Attempt attempt =
                new Attempt(() -> {
                    if (pages.getAndIncrement() == 0 && killsNode) {
                        target.kill(1);
                        target.restart(1);
                    }
                    throw new CancellationException();
                });
        try {
            Restorer restorer = new Restorer(client, plan);
            restorer.check();
            restorer.restore(attempt);
        } catch (CancellationException _) {
            return false;
        } catch (RidgelineException e) {
            assertThat(killsNode).as("%s", e).isTrue();
            return false;
        }
        assertThat(attempt.left).as("events that were announced in vain").hasValue(0);
        return true;
    }

    /// Counts the events that are left, and runs an action after each page or file.
    private record Attempt(AtomicLong left, Runnable afterWork) implements WorkCounter {
        Attempt(Runnable afterWork) {
            this(new AtomicLong(), afterWork);
        }

        @Override
        public void add(long done) {
            left.addAndGet(-done);
            if (done > 0) {
                afterWork.run();
            }
        }

        @Override
        public void expect(long more) {
            left.addAndGet(more);
        }
    }

    private static void write(RidgelineClient client, int rounds) {
        try (Appender appender = client.appender()) {
            for (int i = 0; i < rounds * STREAMS; i++) {
                appender.add(client.append("s" + i % STREAMS).event("Large", "1".repeat(25_000)));
            }
        }
    }

    private static List<StoredTransaction> transactions(RidgelineClient client, int partition) {
        BackupPoint point = Admin.of(client).backups().point(partition);
        List<StoredTransaction> all = new ArrayList<>();
        for (long next = 0;
                next <= point.getLastSequence();
                next = all.getLast().getLastSequence() + 1) {
            all.addAll(Admin.of(client).backups().read(point, next, point.getLastSequence()));
        }
        return all;
    }

    private LocalCluster node(String name) {
        return LocalCluster.of(
                folder.resolve(name), 1, node -> node.with("ridgeline.partitions", "2"));
    }

    private static RidgelineClient connect(LocalCluster cluster) {
        return RidgelineClient.builder().servers(cluster.addresses()).timeout(PATIENCE).build();
    }
}
