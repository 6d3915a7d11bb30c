package io.ridgeline.cli.backup;

import io.ridgeline.cli.backup.store.BackupStore;
import io.ridgeline.cli.backup.store.LocalStore;
import io.ridgeline.cli.backup.store.S3Store;
import io.ridgeline.cli.command.Subcommand;
import io.ridgeline.cli.output.Progress;
import io.ridgeline.cli.output.UserError;
import io.ridgeline.cli.output.WorkCounter;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// A command that works with a backup folder.
abstract class BackupSubcommand extends Subcommand {

    @Parameters(
            paramLabel = "FOLDER",
            description =
                    "The folder with the backups of one cluster: a path on this machine, or s3://BUCKET/PREFIX.")
    String location = "";

    @Mixin KeyOption encryption = new KeyOption();

    private final AtomicLong events = new AtomicLong();

    /// @param progress must be closed before anything is printed
    abstract void run(BackupFolder folder, Progress progress) throws IOException;

    /// Refuses a store and a key that the command must not use together.
    void checkEncryption(boolean hasKey, boolean isRemote) {}

    @Override
    public final Integer call() throws IOException {
        BackupKey key = encryption.read(terminal());
        try (BackupStore store = openStore();
                Progress progress = Progress.start(terminal(), !common.json, "events")) {
            checkEncryption(key != null, store instanceof S3Store);
            try {
                run(new BackupFolder(store, key), progress);
            } finally {
                progress.printing(() ->
                        store.warnings().forEach(each -> terminal().warn("STORE_LIMITED", each)));
            }
            return 0;
        } catch (BackupException e) {
            throw new UserError(e.code().name(), String.valueOf(e.getMessage()), Map.of());
        }
    }

    private BackupStore openStore() throws IOException {
        // A mistyped address must not become a local folder.
        if (!location.matches("(?is)s3:/.*|[a-z][a-z0-9+]+://.*")) {
            return new LocalStore(Path.of(location));
        }
        return S3Store.open(location)
                .orElseThrow(() ->
                        usage(
                                "'"
                                        + location
                                        + "' is neither a path nor an address of the form s3://BUCKET/PREFIX"));
    }

    /// {@return a counter of copied events, which shows the progress}
    final WorkCounter counter(Progress progress) {
        progress.next("events copied");
        return new WorkCounter() {
            @Override
            public void add(long done) {
                events.addAndGet(done);
                progress.add(done);
            }

            @Override
            public void expect(long more) {
                progress.expect(more);
            }
        };
    }

    final long counted() {
        return events.get();
    }
}
