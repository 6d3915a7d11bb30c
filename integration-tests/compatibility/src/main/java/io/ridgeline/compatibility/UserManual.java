package io.ridgeline.compatibility;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The names that the pages for users, the dashboards and the alert rules of a checkout show.
final class UserManual {
    private static final Pattern CODE = Pattern.compile("(?s)```.*?```|`[^`]+`");
    private static final Pattern NAME = Pattern.compile("\\w+");
    private static final Pattern FIELD =
            Pattern.compile("\\.(\\w+)(?:\\[])* (?:exists|is an? \\w+)$");
    private static final Pattern METRIC =
            Pattern.compile("^(?:ridgeline_)?(\\w+?)(?:_bucket|_count|_sum|_max)? : ");

    private final Set<String> names = new HashSet<>();
    private final List<String> expertKeys;

    UserManual(Checkout checkout) throws IOException {
        List<Path> pages = new ArrayList<>(List.of(checkout.resolve("README.md")));
        for (String folder :
                List.of("getting-started", "building", "operating", "migrating", "reference")) {
            pages.addAll(Checkout.files(checkout.resolve("docs/" + folder), ".md"));
        }
        for (Path page : pages) {
            CODE.matcher(Files.readString(page)).results().forEach(code -> add(code.group()));
        }
        add(checkout.dashboards());
        expertKeys =
                ConfigurationPage.expertKeys(
                        Files.readString(checkout.resolve(ConfigurationPage.PATH)));
    }

    private void add(String text) {
        NAME.matcher(text)
                .results()
                .forEach(name ->
                        names.add(
                                name.group()
                                        .replaceFirst("^ridgeline_", "")
                                        .replaceFirst("_(bucket|count|sum|max)$", "")));
    }

    /// {@return whether the manual shows the subject of a line of a description} It has complete
    /// references of everything but the JSON of commands and the metrics, and promises nothing
    /// about experts' settings.
    boolean shows(Surface surface, String line) {
        return switch (surface) {
            case PROTOS, COMMANDS, HTTP_ROUTES -> true;
            case CONFIGURATION -> !expertKeys.contains(line.split(" ", 2)[0]);
            case JSON_OUTPUT -> hasName(FIELD.matcher(line));
            case METRICS -> hasName(METRIC.matcher(line));
        };
    }

    private boolean hasName(Matcher line) {
        return !line.find() || names.contains(line.group(1));
    }
}
