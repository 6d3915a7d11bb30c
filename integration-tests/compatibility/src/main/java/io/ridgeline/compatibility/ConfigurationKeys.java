package io.ridgeline.compatibility;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/// Describes the configuration keys of a node, its plugins and the adapters.
///
/// A default is a restriction: a build with another one breaks programs.
final class ConfigurationKeys {
    private static final String ACCEPTED = "is accepted";
    private static final Pattern PROPERTY_LOOKUP =
            Pattern.compile("getProperty\\(\\s*\"(ridgeline\\.[^\"]+)\"");

    private ConfigurationKeys() {}

    /// {@return the keys that `config show` lists, with their defaults}
    static SortedMap<String, String> defaults(Programs programs)
            throws IOException, InterruptedException {
        Programs.Result shown = programs.server(List.of("config", "show", "--json"));
        if (shown.exit() != 0) {
            throw new IOException("config show failed: " + shown.err());
        }
        SortedMap<String, String> defaults = new TreeMap<>();
        for (String line : shown.out().lines().toList()) {
            Json setting = Json.parse(line);
            defaults.put(setting.texts(".key").getFirst(), setting.texts(".value").getFirst());
        }
        // SmallRye Config lists a pattern for the elements of each list, besides its key.
        defaults.keySet().removeIf(key -> key.endsWith("[*]"));
        return defaults;
    }

    static Description describeNode(SortedMap<String, String> defaults) {
        Description description = new Description();
        defaults.forEach((key, value) -> describe(key, value, description));
        return description;
    }

    static Description describeAdapters(Checkout checkout) throws IOException {
        Description description = new Description();
        SortedMap<String, List<Path>> sources = new TreeMap<>();
        for (Path file : checkout.sources("clients")) {
            String source = Files.readString(file);
            String adapter = adapter(checkout, file);
            if (source.contains("@ConfigMapping") || source.contains("@ConfigurationProperties")) {
                sources.computeIfAbsent(adapter, _ -> new ArrayList<>()).add(file);
            }
            PROPERTY_LOOKUP
                    .matcher(source)
                    .results()
                    .forEach(key -> description.promise(adapter + " " + key.group(1), ACCEPTED));
        }
        for (var each : sources.entrySet()) {
            for (MappedKeys.Key key : MappedKeys.in(new JavaSources(each.getValue()))) {
                describe(each.getKey() + " " + key.name(), key.defaultValue(), description);
            }
        }
        for (Path file :
                Checkout.files(checkout.resolve("clients"), "/main/resources/reference.conf")) {
            describeHocon(adapter(checkout, file), Files.readString(file), description);
        }
        return description;
    }

    private static String adapter(Checkout checkout, Path file) {
        return checkout.root().relativize(file).subpath(0, 2).toString();
    }

    /// Describes a file that has one assignment or brace on each line.
    static void describeHocon(String adapter, String text, Description description) {
        Deque<String> groups = new ArrayDeque<>();
        for (String line : Description.withoutComments(text.lines().map(String::strip).toList())) {
            if (line.equals("}")) {
                groups.removeLast();
            } else if (line.endsWith("{")) {
                groups.addLast(line.replaceFirst("[ =]*\\{$", ""));
            } else {
                String[] assignment = line.split(" *= *", 2);
                if (assignment.length != 2) {
                    throw new IllegalArgumentException("expected key = value: " + line);
                }
                String key = String.join(".", groups) + "." + assignment[0];
                describe(adapter + " " + key, assignment[1], description);
            }
        }
    }

    private static void describe(String key, String defaultValue, Description description) {
        description.promise(key, ACCEPTED);
        description.restrict(
                key, defaultValue.isEmpty() ? "has no default" : "defaults to " + defaultValue);
    }
}
