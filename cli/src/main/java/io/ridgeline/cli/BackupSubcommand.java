package io.ridgeline.cli;

import io.ridgeline.cli.backup.BackupException;
import io.ridgeline.cli.backup.BackupFolder;
import io.ridgeline.cli.json.JsonLines;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// A command that works with a backup folder.
abstract class BackupSubcommand implements Callable<Integer> {
    @Spec CommandSpec spec = CommandSpec.create();
    @Mixin CommonOptions common = new CommonOptions();

    @Parameters(
            paramLabel = "FOLDER",
            description = "The folder with the backups of one cluster, on this machine.")
    Path path = Path.of("");

    private @Nullable Progress progress;
    private long events;

    abstract void run(BackupFolder folder) throws IOException;

    @Override
    public final Integer call() throws IOException {
        progress = new Progress(terminal(), !common.json);
        try {
            run(new BackupFolder(path));
            return 0;
        } catch (BackupException e) {
            throw new UserError(e.code().name(), String.valueOf(e.getMessage()), Map.of());
        } finally {
            progress.end();
        }
    }

    final Terminal terminal() {
        return ((Ridgeline) spec.root().userObject()).terminal();
    }

    /// Counts processed events, and shows the progress.
    final synchronized void count(long more) {
        events += more;
        if (progress != null) {
            progress.show(-1, events, "events");
        }
    }

    final synchronized long counted() {
        return events;
    }

    final void printJson(Map<String, Object> fields) {
        JsonLines lines = new JsonLines(terminal().out());
        lines.fields(fields);
        lines.flush();
    }
}
