package io.ridgeline.it.release;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ridgeline.it.process.Browser;
import io.ridgeline.it.process.TestEnvironment;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The site in the archive, opened as files in a browser that can reach no other host.
@Tag("ci")
@Tag("slow")
class SiteIT {
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    /// The dialog of the search has a shadow tree.
    private static final String SEARCH =
            "[...document.body.children].find(each => each.shadowRoot).shadowRoot";

    private static final Pattern REFERENCE =
            Pattern.compile("<(a|script|link|img)\\b[^>]*? (?:href|src)=\"([^\"#?]+)");
    private static final Pattern CODE = Pattern.compile("(?s)<(pre|code|script|style)\\b.*?</\\1>");
    private static final Pattern MARKDOWN =
            Pattern.compile("(?m)```|\\| --- |\\]\\(|^ *(?:- |\\d+\\. )\\S.{0,40}");

    @TempDir private static Path folder;

    private static Path site;

    @BeforeAll
    static void unpack() throws IOException {
        site = ReleaseBuild.unpackIn(folder).resolve("manual");
    }

    @Test
    void aSearchLeadsToThePage() {
        try (Browser browser = open("index.html")) {
            browser.evaluate("document.querySelector('.md-search__button').click()");
            await().atMost(PATIENCE)
                    .ignoreExceptions()
                    .until(() ->
                            browser.evaluate(SEARCH + ".activeElement?.name")
                                    .asText()
                                    .equals("search"));
            browser.evaluate("document.execCommand('insertText', false, 'RidgelineDiskFilling')");
            String result =
                    SEARCH
                            + ".querySelector('[role=option][href$=\"#ridgelinediskfilling\"][href*=runbooks]')";
            await().atMost(PATIENCE).until(() -> browser.evaluate("!!" + result).asBoolean());

            browser.evaluate(result + ".click()");

            browser.awaitText("h2:target", "RidgelineDiskFilling");
            assertThat(browser.errors()).isEmpty();
        }
    }

    @Test
    void theNavigationLeadsToTheTutorialAndTheJavadoc() {
        try (Browser browser = open("index.html")) {
            browser.press("article a[href$='tutorial.html']");
            browser.awaitText("article pre", "record Show(");

            browser.press(".md-tabs a[href*=javadoc]");
            browser.press("main a[href$='client/RidgelineClient.html']");
            browser.awaitText("h1", "RidgelineClient");
        }
    }

    @Test
    void diagramsAreDrawn() {
        try (Browser browser = open("internals/architecture.html")) {
            browser.awaitCount("div.mermaid", 2);
            assertThat(browser.errors()).isEmpty();
        }
    }

    @Test
    void pagesLoadAndLinkOnlyFilesThatExist() throws IOException {
        List<String> dead = new ArrayList<>();
        for (Path page : pages()) {
            REFERENCE
                    .matcher(Files.readString(page))
                    .results()
                    .forEach(match -> {
                        URI target = page.toUri().resolve(match.group(2));
                        boolean isFine =
                                target.getScheme().equals("file")
                                        ? Files.exists(Path.of(target))
                                        : match.group(1).equals("a");
                        if (!isFine) {
                            dead.add(site.relativize(page) + " -> " + match.group(2));
                        }
                    });
        }
        assertThat(dead).isEmpty();
    }

    /// The generator reads lists, tables and code blocks more strictly than GitHub does.
    @Test
    void noMarkdownIsLeftAsText() throws IOException {
        List<String> left = new ArrayList<>();
        for (Path page : pages()) {
            String article = Files.readString(page).split("</?article\\b", -1)[1];
            MARKDOWN.matcher(CODE.matcher(article).replaceAll("code"))
                    .results()
                    .forEach(match -> left.add(site.relativize(page) + ": " + match.group()));
        }
        assertThat(left).isEmpty();
    }

    /// {@return the pages from Markdown, without the one that only a web server shows}
    private static List<Path> pages() throws IOException {
        try (Stream<Path> files = Files.walk(site)) {
            List<Path> pages =
                    files.filter(file -> file.toString().endsWith(".html"))
                            .filter(file ->
                                    !file.startsWith(site.resolve("javadoc"))
                                            && !file.endsWith("404.html"))
                            .toList();
            assertThat(pages).contains(site.resolve("operating/runbooks.html"));
            return pages;
        }
    }

    private static Browser open(String page) {
        Browser browser = new Browser(TestEnvironment.folder(SiteIT.class, "browser"));
        browser.resize(1400, 900);
        browser.open(site.resolve(page).toUri().toString());
        return browser;
    }
}
