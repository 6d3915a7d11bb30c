package io.ridgeline.simulation.runner;

import io.ridgeline.simulation.disk.DiskRule;
import io.ridgeline.simulation.mutant.PatchedEngine;
import io.ridgeline.simulation.mutant.Simulator;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// An engine or a disk that breaks one rule of the protocol. The checker must find it.
///
/// An engine is broken by a patch in `engine/simulation/mutants`, which is named after the rule.
/// Disks are simulated, and break a [DiskRule] on request.
///
/// @param patch the patch for the engine; null if only the disks are broken
/// @param broken the rules that the disks break
public record Mutant(String name, @Nullable Path patch, Set<DiskRule> broken) {
    private static final String DISK = "DISK_";
    private static final String PATCH = ".patch";

    public Mutant {
        broken = Set.copyOf(broken);
    }

    /// {@return all mutants, those of the engine first}
    public static List<Mutant> all() {
        List<Mutant> all = new ArrayList<>();
        try (Stream<Path> patches =
                Files.list(PatchedEngine.root().resolve("engine/simulation/mutants"))) {
            for (Path patch : patches.sorted().toList()) {
                String name = patch.getFileName().toString().replace(PATCH, "");
                all.add(new Mutant(name, patch, broken(name)));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        for (DiskRule rule : DiskRule.values()) {
            if (rule != DiskRule.WATERMARK_WITHIN_DURABLE) {
                all.add(new Mutant(DISK + rule, null, Set.of(rule)));
            }
        }
        return all;
    }

    /// {@return the mutant with a name}
    public static Optional<Mutant> named(String name) {
        return all().stream().filter(mutant -> mutant.name().equals(name)).findFirst();
    }

    /// {@return the rules that the disks of a mutant break}
    static Set<DiskRule> broken(String name) {
        if (name.startsWith(DISK)) {
            return Set.of(DiskRule.valueOf(name.substring(DISK.length())));
        }
        // The storage limits the saved watermark, too, so each of the two mutants alone would be
        // harmless.
        return name.equals(DiskRule.WATERMARK_WITHIN_DURABLE.name())
                ? Set.of(DiskRule.WATERMARK_WITHIN_DURABLE)
                : Set.of();
    }

    /// {@return a simulator that runs this mutant}
    public Simulator simulator() {
        if (patch == null) {
            return new MutantSimulator(name);
        }
        try {
            return (Simulator)
                    PatchedEngine.load(patch)
                            .loadClass(MutantSimulator.class.getName())
                            .getConstructor(String.class)
                            .newInstance(name);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }
}
