package io.ridgeline.it.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.it.process.TestEnvironment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// No name, key or id depends on the locale, whose digits `%d` uses.
///
/// A format is taken for a name if it has no space, or pads a number with zeros. Sentences, and
/// numbers with grouped digits, are for people. The server and the CLI format those without a
/// locale, too, but the client and the test kit cannot change that of their application.
class LocaleFormatsTest {
    private static final List<String> SHIPPED =
            List.of(
                    "spi",
                    "api",
                    "engine",
                    "runtime",
                    "server",
                    "server/embedded",
                    "server/launcher",
                    "clients",
                    "cli",
                    "cli/input",
                    "cli/server-commands",
                    "plugins",
                    "fronts");
    private static final Pattern LITERAL =
            Pattern.compile("(Locale\\.ROOT,\\s*)?\"((?:[^\"\\\\\\n]++|\\\\.)*+)\"");
    private static final Pattern NUMBER = Pattern.compile("%[-0-9$]*(\\.[0-9]+)?[df]");
    private static final Pattern PADDED = Pattern.compile("%([0-9]+\\$)?0[0-9]+d");

    @Test
    void namesAreFormattedWithoutALocale() throws IOException {
        List<String> found = new ArrayList<>();
        for (Path source : sources()) {
            localized(Files.readString(source))
                    .forEach(format -> found.add(source.getFileName() + ": " + format));
        }

        assertThat(found).as("formats that need Locale.ROOT, or %%s").isEmpty();
    }

    @Test
    void theCheckTellsNamesFromSentences() {
        String source =
                """
                "segment-%08d".formatted(n); "p%d".formatted(n); "run %04d".formatted(n);
                String.format(Locale.ROOT, "segment-%08d", n); "%,d"; "has %d events"; "p%s";
                """;

        assertThat(localized(source)).containsExactly("segment-%08d", "p%d", "run %04d");
    }

    private static List<String> localized(String source) {
        return LITERAL.matcher(source)
                .results()
                .filter(literal -> literal.group(1) == null)
                .map(LocaleFormatsTest::text)
                .filter(text ->
                        PADDED.matcher(text).find()
                                || (!text.contains(" ") && NUMBER.matcher(text).find()))
                .toList();
    }

    private static String text(MatchResult literal) {
        return literal.group(2);
    }

    private static List<Path> sources() throws IOException {
        List<Path> sources = new ArrayList<>();
        for (String module : SHIPPED) {
            addSources(TestEnvironment.root().resolve(module), sources);
        }
        assertThat(sources).hasSizeGreaterThan(1_000);
        return sources;
    }

    /// Does not enter the output of builds, which other modules may be changing.
    private static void addSources(Path folder, List<Path> sources) throws IOException {
        Path main = folder.resolve("src/main/java");
        if (Files.isDirectory(main)) {
            try (Stream<Path> files = Files.walk(main)) {
                files.filter(file -> file.toString().endsWith(".java")).forEach(sources::add);
            }
            return;
        }
        try (Stream<Path> children = Files.list(folder)) {
            for (Path child :
                    children.filter(each -> Files.exists(each.resolve("pom.xml"))).toList()) {
                addSources(child, sources);
            }
        }
    }
}
