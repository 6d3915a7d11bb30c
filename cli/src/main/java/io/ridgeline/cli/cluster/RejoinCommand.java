package io.ridgeline.cli.cluster;

import io.ridgeline.admin.OperationContext;
import io.ridgeline.admin.Rejoin;
import io.ridgeline.admin.json.JsonLines;
import io.ridgeline.spi.config.PrivateFiles;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "rejoin",
        description = "Let a node join partitions again that were recovered without it.",
        footer = {
            "",
            "Exports the events that only this node has, and then deletes its replicas. Review the file, and append its events with 'ridgeline import' if you want them."
        })
final class RejoinCommand extends PartitionSubcommand {
    @Parameters(paramLabel = "PARTITION", description = "The numbers of the partitions.")
    List<String> partitions = new ArrayList<>();

    @Option(names = "--all", description = "All partitions that are fenced on the node.")
    boolean all;

    @Option(
            names = "--node",
            paramLabel = "NODE",
            required = true,
            description = "The node that has returned.")
    String node = "";

    @Option(
            names = "--export",
            paramLabel = "FILE",
            description = "A new file for the events that only this node has.")
    @Nullable Path file;

    @Option(
            names = "--discard-events",
            description =
                    "Delete these events without an export, for example if they cannot be read.")
    boolean discards;

    @Option(
            names = "--export-erasures",
            paramLabel = "FILE",
            description =
                    "A new file for the keys and ids of the events that only this node has erased. Lets it rejoin although these erasures cannot be repeated first.")
    @Nullable Path erasuresFile;

    @Option(names = "--yes", description = "Do not ask.")
    boolean yes;

    @Override
    int run(OperationContext context) throws IOException {
        List<Integer> named = numbers(partitions, all);
        if (!dryRun && discards == (file != null)) {
            throw usage("use either --export FILE or --discard-events");
        }
        if (!dryRun) {
            requireNew(file);
            requireNew(erasuresFile);
        }
        Rejoin found = Rejoin.plan(context, node, named);
        if (!dryRun && !yes) {
            requireConsent("delete the fenced replicas of node " + node, "nothing was changed");
        }
        Rejoin plan = saveErasures(found);
        if (dryRun) {
            print("", plan.export(context, _ -> {}));
        } else if (file == null) {
            print("rejoined", plan.run(context));
        } else {
            Rejoin done = save(file, lines -> plan.export(context, lines::event)).run(context);
            print(
                    "rejoined",
                    "%s; %,d events that only it had are in %s"
                            .formatted(done.describe(), done.events(), file),
                    done.toJson());
        }
        return 0;
    }

    private Rejoin saveErasures(Rejoin plan) throws IOException {
        return dryRun || erasuresFile == null
                ? plan
                : save(erasuresFile, lines -> plan.exportErasures(lines::print));
    }

    /// The file will be the last copy, so it never replaces another export, and is synced.
    private Rejoin save(Path path, Function<JsonLines, Rejoin> export) throws IOException {
        try (FileChannel channel = PrivateFiles.newFile(path);
                FileChannel folder = FileChannel.open(path.toAbsolutePath().resolveSibling("."))) {
            JsonLines lines = new JsonLines(Channels.newOutputStream(channel));
            try {
                return export.apply(lines);
            } finally {
                lines.flush();
                channel.force(true);
                folder.force(true);
            }
        }
    }

    private void requireNew(@Nullable Path path) {
        if (path != null && Files.exists(path, LinkOption.NOFOLLOW_LINKS)) {
            throw usage(path + " exists, and may hold an earlier export; choose another file");
        }
    }
}
