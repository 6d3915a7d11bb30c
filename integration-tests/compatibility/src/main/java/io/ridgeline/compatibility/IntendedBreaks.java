package io.ridgeline.compatibility;

import java.util.ArrayList;
import java.util.List;

/// The list `integration-tests/compatibility/breaks`: the upgrade steps for the programs of the
/// last release, and the breaks that each of them covers.
///
/// @param steps the texts that the changelog must have
/// @param breaks the beginnings of the breaks, as they are reported
record IntendedBreaks(List<String> steps, List<String> breaks) {
    static final String PATH = "integration-tests/compatibility/breaks";

    /// Parses steps, each followed by indented breaks.
    static IntendedBreaks parse(List<String> lines) {
        List<String> steps = new ArrayList<>();
        List<String> breaks = new ArrayList<>();
        for (String line : Description.withoutComments(lines)) {
            if (!Character.isWhitespace(line.charAt(0))) {
                steps.add(line.strip());
            } else if (steps.isEmpty()) {
                throw new IllegalArgumentException(
                        PATH + " has a break without an upgrade step above it: " + line.strip());
            } else {
                breaks.add(line.strip());
            }
        }
        return new IntendedBreaks(steps, breaks);
    }

    /// {@return the breaks that are not listed, and the listed ones that do not exist}
    List<String> differencesFrom(List<String> found) {
        List<String> differences = new ArrayList<>(found);
        differences.removeIf(each -> breaks.stream().anyMatch(each::startsWith));
        breaks.stream()
                .filter(listed -> found.stream().noneMatch(each -> each.startsWith(listed)))
                .forEach(listed -> differences.add("listed, but not broken: " + listed));
        return differences;
    }

    /// {@return the steps that are not under "What you must do" of the changelog's first release}
    List<String> stepsMissingIn(String changelog) {
        String newest = changelog.split("(?m)^## ", -1)[1];
        String instructions =
                newest.replaceFirst("(?s).*?(\n### What you must do\n|\\z)", "")
                        .replaceFirst("(?s)\n### .*", "")
                        .replaceAll("\\s+", " ");
        return steps.stream().filter(step -> !instructions.contains(step)).toList();
    }
}
