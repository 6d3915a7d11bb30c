package io.ridgeline.cli;

import io.ridgeline.cli.json.JsonLines;
import io.ridgeline.client.Operations;
import io.ridgeline.client.QuorumRecovery;
import io.ridgeline.client.RecordedEvent;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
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

    @Override
    int run(Operations operations) throws IOException {
        List<Integer> named = numbers(partitions, all);
        if (!dryRun && discards == (file != null)) {
            throw new ParameterException(
                    spec.commandLine(), "use either --export FILE or --discard-events");
        }
        QuorumRecovery recovery = operations.recovery();
        List<Integer> fenced = recovery.fencedPartitions(node);
        if (fenced.isEmpty() || !fenced.containsAll(named)) {
            throw refused(
                    "nothing was changed: %s does not answer, or is not fenced there; see 'ridgeline status'"
                            .formatted(node));
        }
        List<Integer> chosen = all ? fenced : named;
        String names = PartitionNumbers.format(chosen);
        if (dryRun) {
            long events = export(recovery, chosen, _ -> {});
            print(
                    "",
                    "%s would export %,d events, and delete its replicas of %s"
                            .formatted(node, events, names),
                    json -> json.rejoin(node, chosen, events, false));
            return 0;
        }
        long events = file == null ? 0 : save(recovery, chosen, file);
        chosen.forEach(partition -> recovery.rejoin(partition, node));
        print(
                "rejoined",
                "%s has deleted its old replicas of %s".formatted(node, names)
                        + (file == null
                                ? ""
                                : "; %,d events that only it had are in %s"
                                        .formatted(events, file)),
                json -> json.rejoin(node, chosen, events, true));
        return 0;
    }

    /// The file will be the last copy, so it never replaces another export, and is synced.
    private long save(QuorumRecovery recovery, List<Integer> chosen, Path path) throws IOException {
        try (FileChannel channel =
                        FileChannel.open(
                                path, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
                FileChannel folder = FileChannel.open(path.toAbsolutePath().resolveSibling("."))) {
            JsonLines lines = new JsonLines(Channels.newOutputStream(channel));
            try {
                return export(recovery, chosen, lines::event);
            } finally {
                lines.flush();
                channel.force(true);
                folder.force(true);
            }
        } catch (FileAlreadyExistsException e) {
            throw new ParameterException(
                    spec.commandLine(),
                    path + " exists, and may hold an earlier export; choose another file",
                    e);
        }
    }

    private long export(
            QuorumRecovery recovery, List<Integer> chosen, Consumer<RecordedEvent> sink) {
        long events = 0;
        for (int partition : chosen) {
            events += recovery.export(partition, node, sink);
        }
        return events;
    }
}
