package io.ridgeline.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/// The files of the client are layers: each can be read without those that use it.
class FileCyclesTest {
    private static final String ROOT = "io.ridgeline.client.";

    /// A sealed class must name its subclasses, and `ReadModel.builder` is in the manual.
    private static final Set<Set<String>> FAMILIES =
            Set.of(
                    Set.of(
                            "RidgelineException",
                            "AccessDeniedException",
                            "EventIdConflictException",
                            "IndeterminateException",
                            "InvalidRequestException",
                            "NotFoundException",
                            "QueryConflictException",
                            "RefusedException",
                            "ServerFaultException",
                            "VersionConflictException"),
                    Set.of(
                            "projection.ReadModel",
                            "projection.Fold",
                            "projection.ProjectionBuilder"));

    private final Map<String, Set<String>> uses = new TreeMap<>();

    @Test
    void onlySealedClassesFormCycles() {
        for (JavaClass each : new ClassFileImporter().importPath("target/classes")) {
            Set<String> used = uses.computeIfAbsent(fileOf(each), _ -> new TreeSet<>());
            each.getDirectDependenciesFromSelf().stream()
                    .map(dependency -> dependency.getTargetClass().getBaseComponentType())
                    .filter(target -> target.getName().startsWith(ROOT))
                    .forEach(target -> used.add(fileOf(target)));
        }
        Map<String, Set<String>> reached =
                uses.keySet().stream()
                        .collect(
                                Collectors.toMap(
                                        file -> file, file -> reach(file, new HashSet<>())));

        assertThat(reached.keySet())
                .map(file ->
                        reached.getOrDefault(file, Set.of()).stream()
                                .filter(other ->
                                        reached.getOrDefault(other, Set.of()).contains(file))
                                .collect(Collectors.toSet()))
                .filteredOn(cycle -> cycle.size() > 1)
                .hasSameElementsAs(FAMILIES);
    }

    private Set<String> reach(String from, Set<String> seen) {
        if (seen.add(from)) {
            uses.getOrDefault(from, Set.of()).forEach(used -> reach(used, seen));
        }
        return seen;
    }

    private static String fileOf(JavaClass type) {
        return type.getName().substring(ROOT.length()).replaceFirst("\\$.*", "");
    }
}
