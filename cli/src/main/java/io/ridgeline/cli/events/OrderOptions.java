package io.ridgeline.cli.events;

import io.ridgeline.cli.command.Converters;
import io.ridgeline.cli.command.TimeOptions;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options that give up the cluster order, or name a start in it.
final class OrderOptions {
    @Option(
            names = "--ordered",
            description = "One order for --all, with causes before their effects (default).")
    boolean isOrdered;

    @Option(
            names = "--no-ordered",
            description =
                    "No order for --all, so that a partition without a quorum does not hold up the others.")
    boolean isUnordered;

    @Option(
            names = "--from-checkpoint",
            paramLabel = "CHECKPOINT",
            converter = Converters.Checkpoint.class,
            description = "Continue where --all has stopped.")
    @Nullable String checkpoint;

    @Option(
            names = "--after-ordinal",
            paramLabel = "ORDINAL",
            converter = Converters.Ordinal.class,
            description = "Begin with the event that follows this ordinal.")
    @Nullable Long ordinal;

    @Option(
            names = "--from-time",
            paramLabel = "TIME",
            converter = Converters.Time.class,
            description = "Begin at this commit time, without a scan.")
    TimeOptions.@Nullable Value time;

    /// {@return whether all partitions are to be read in the cluster order}
    ///
    /// @param hasFrom whether `--from` names a start
    /// @param isDefault the answer if no option asks for the order, or gives it up
    boolean check(SourceOptions source, boolean hasFrom, boolean isDefault) {
        long starts = Stream.of(checkpoint, ordinal, time).filter(Objects::nonNull).count();
        if (starts > 0 && !source.all) {
            throw source.wrong("--from-checkpoint, --after-ordinal and --from-time need --all");
        } else if (starts + (hasFrom ? 1 : 0) > 1) {
            throw source.wrong(
                    "--from, --from-checkpoint, --after-ordinal and --from-time exclude each other");
        } else if ((starts > 0 || isOrdered) && isUnordered) {
            throw source.wrong(
                    "--ordered, --from-checkpoint, --after-ordinal and --from-time cannot be combined with --no-ordered");
        }
        return source.all && !isUnordered && (isOrdered || isDefault || starts > 0);
    }
}
