package io.ridgeline.cli.events;

import io.ridgeline.cli.command.Converters;
import io.ridgeline.cli.command.TimeOptions;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options that ask for the cluster order, and for a start in it.
final class OrderOptions {
    @Option(
            names = "--ordered",
            description =
                    "Guarantee one order for --all, with causes before their effects. Waits for partitions without a quorum.")
    boolean ordered;

    @Option(
            names = "--from-checkpoint",
            paramLabel = "CHECKPOINT",
            converter = Converters.Checkpoint.class,
            description = "Continue where --all --ordered has stopped. Implies --ordered.")
    @Nullable String checkpoint;

    @Option(
            names = "--after-ordinal",
            paramLabel = "ORDINAL",
            converter = Converters.Ordinal.class,
            description = "Begin with the event that follows this ordinal. Implies --ordered.")
    @Nullable Long ordinal;

    @Option(
            names = "--from-time",
            paramLabel = "TIME",
            converter = Converters.Time.class,
            description = "Begin at this commit time, without a scan. Implies --ordered.")
    TimeOptions.@Nullable Value time;

    /// {@return whether all partitions are to be read in the cluster order}
    ///
    /// @param hasFrom whether `--from` names a start
    boolean check(SourceOptions source, boolean hasFrom) {
        long starts = Stream.of(checkpoint, ordinal, time).filter(Objects::nonNull).count();
        if (starts > 0 && !source.all) {
            throw source.wrong("--from-checkpoint, --after-ordinal and --from-time need --all");
        } else if (starts + (hasFrom ? 1 : 0) > 1) {
            throw source.wrong(
                    "--from, --from-checkpoint, --after-ordinal and --from-time exclude each other");
        }
        return source.all && (ordered || starts > 0);
    }
}
