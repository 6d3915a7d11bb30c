package io.ridgeline.server;

import io.ridgeline.admin.syntax.ServerCommand;
import io.ridgeline.server.command.Arguments;
import io.ridgeline.server.command.UsageException;
import io.ridgeline.spi.PartitionId;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The checked arguments of the commands that work with the configuration of a node.
///
/// @param properties configuration keys from `-D` and other options
/// @param dryRun whether `storage repair` changes nothing
/// @param yes whether `storage repair` asks no question
/// @param isCopy whether `storage repair` takes the data for an old copy
/// @param partitions the partitions whose votes `storage repair` restores
/// @param allPartitions whether it restores the votes of all partitions
record NodeArguments(
        SortedMap<String, String> properties,
        boolean dryRun,
        boolean yes,
        boolean isCopy,
        SortedSet<PartitionId> partitions,
        boolean allPartitions) {
    private static final Pattern PORT = Pattern.compile("\\d{1,5}");

    /// @throws UsageException if a value is not valid
    static NodeArguments of(Arguments arguments) {
        for (String option : List.of("--port", "--management-port")) {
            for (String value : arguments.values(option)) {
                if (!PORT.matcher(value).matches()) {
                    throw new UsageException(
                            option + " " + value + ": expected a number from 0 to 65535");
                }
            }
        }
        boolean dryRun = arguments.has("--dry-run");
        if (arguments.command() != ServerCommand.STORAGE_REPAIR
                && (dryRun || arguments.has("--yes") || arguments.has("--partitions"))) {
            throw new UsageException(
                    "--dry-run, --yes and --partitions are only for `ridgeline storage repair`");
        }
        boolean isCopy = arguments.has("--restored-copy");
        if (isCopy && arguments.command() != ServerCommand.STORAGE_REPAIR) {
            throw new UsageException("--restored-copy is only for `ridgeline storage repair`");
        }
        boolean all = false;
        SortedSet<PartitionId> partitions = new TreeSet<>();
        for (String list : arguments.values("--partitions")) {
            if (list.strip().equals("all")) {
                all = true;
            } else {
                partitions.addAll(partitions(list));
            }
        }
        return new NodeArguments(
                arguments.properties("--data", "--host", "--port", "--management-port", "--node"),
                dryRun,
                arguments.has("--yes"),
                isCopy,
                partitions,
                all);
    }

    private static List<PartitionId> partitions(String list) {
        try {
            return Stream.of(list.split(",", -1)).map(number -> partition(number.strip())).toList();
        } catch (NumberFormatException e) {
            throw new UsageException(
                    "--partitions " + list + ": expected partition numbers, such as 7,9, or all");
        }
    }

    /// Messages show the partitions of the system as unsigned numbers, JSON and SQL as negative
    /// ones.
    private static PartitionId partition(String number) {
        return new PartitionId(
                number.startsWith("-")
                        ? Integer.parseInt(number)
                        : Integer.parseUnsignedInt(number));
    }
}
