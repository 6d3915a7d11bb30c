package io.ridgeline.compatibility;

import static java.util.stream.Collectors.toSet;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/// The facts that programs can rely on, as sorted lines of two kinds:
///
/// - `SUBJECT : FACT` is a promise. A build that lacks it breaks programs.
/// - `SUBJECT ! FACT` is a restriction. A build breaks programs if it adds one to a subject for
///   which the release has a promise.
final class Description {
    private static final String PROMISE = " : ";
    private static final String RESTRICTION = " ! ";
    private static final Pattern SEPARATOR = Pattern.compile(PROMISE + "|" + RESTRICTION);

    private final SortedSet<String> lines = new TreeSet<>();

    static Description read(Path file) throws IOException {
        Description description = new Description();
        description.lines.addAll(withoutComments(Files.readAllLines(file)));
        return description;
    }

    static List<String> withoutComments(List<String> lines) {
        return lines.stream().filter(line -> !line.isBlank() && !line.startsWith("#")).toList();
    }

    void promise(String subject, String fact) {
        lines.add((subject + PROMISE + fact).strip());
    }

    void restrict(String subject, String fact) {
        lines.add((subject + RESTRICTION + fact).strip());
    }

    void addAll(Description other) {
        lines.addAll(other.lines);
    }

    void retain(Predicate<String> isKept) {
        lines.removeIf(isKept.negate());
    }

    List<String> lines() {
        return List.copyOf(lines);
    }

    /// {@return the changes that can break a program that was written against an earlier release}
    List<String> breaksSince(Description release) {
        Set<String> subjects = promisedSubjects(release.lines);
        List<String> breaks = new ArrayList<>();
        for (String line : release.lines) {
            if (isPromise(line) && !lines.contains(line)) {
                breaks.add("lost: " + line);
            }
        }
        for (String line : lines) {
            if (!isPromise(line)
                    && subjects.contains(subject(line))
                    && !release.lines.contains(line)) {
                breaks.add("new restriction: " + line);
            }
        }
        return breaks;
    }

    private static Set<String> promisedSubjects(Collection<String> lines) {
        return lines.stream()
                .filter(Description::isPromise)
                .map(Description::subject)
                .collect(toSet());
    }

    private static boolean isPromise(String line) {
        return line.startsWith(PROMISE, subject(line).length());
    }

    private static String subject(String line) {
        return SEPARATOR.split(line, 2)[0];
    }
}
