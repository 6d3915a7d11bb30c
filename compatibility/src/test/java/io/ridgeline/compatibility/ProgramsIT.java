package io.ridgeline.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;

/// Compares this build with every recorded release, and with the generated references.
@Tag("ci")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ProgramsIT {
    private static final String REGENERATE = "%s is outdated; run compatibility/write-references";

    private final Checkout checkout = new Checkout(Path.of(System.getProperty("ridgeline.root")));
    private final List<RecordedRelease> releases;
    private final Survey survey;

    ProgramsIT() throws Exception {
        releases = RecordedRelease.allIn(checkout.resolve("compatibility/programs"));
        survey = new Survey(checkout, releases);
    }

    @TestFactory
    Stream<DynamicTest> programsOfEveryReleaseKeepWorking() {
        assertThat(releases).isNotEmpty();
        return releases.stream()
                .flatMap(release ->
                        Stream.of(Surface.values())
                                .map(surface ->
                                        dynamicTest(
                                                release.name() + " " + surface,
                                                () -> requireCompatible(release, surface))));
    }

    private void requireCompatible(RecordedRelease release, Surface surface) throws IOException {
        assertThat(release.read(surface).lines()).isNotEmpty();
        requireNone(
                release.problems(surface, survey.description(surface)),
                "incompatible with compatibility/programs/%s/%s; keep the old form beside the new one"
                        .formatted(release.name(), surface.fileName()));
    }

    @Test
    void everyEnumAndSealedTypeSaysWhetherItMayGrow() {
        requireNone(
                survey.unclassifiedTypes(),
                "the comments of these types must say either \"may grow\", with advice for callers,"
                        + " or \"will not grow\"");
    }

    @Test
    void everyStepOfTheScenarioEndsAsExpected() {
        requireNone(survey.failedSteps(), "these steps of Scenario did not end as expected");
    }

    @Test
    void theScenarioSeesTheJsonOfEveryCommand() {
        assertThat(survey.commandsWithoutOutput())
                .as("commands that need a step in Scenario, or a reason in Scenario.WITHOUT_OUTPUT")
                .containsExactlyInAnyOrderElementsOf(Scenario.WITHOUT_OUTPUT.keySet());
    }

    @Test
    void theScenarioTriesEveryOptionOfTheServer() {
        requireNone(survey.untriedServerOptions(), "use these options in a step of Scenario");
    }

    @Test
    void everyKeyHasADescription() throws Exception {
        requireNone(
                new ConfigurationPage(checkout, survey.defaults()).undescribedKeys(),
                "describe these keys in RidgelineConfig or in their ConfigKey, and run"
                        + " compatibility/write-references");
    }

    @Test
    void theReferenceOfKeysIsCurrent() throws Exception {
        assertThat(checkout.resolve(ConfigurationPage.PATH))
                .as(REGENERATE, ConfigurationPage.PATH)
                .hasContent(new ConfigurationPage(checkout, survey.defaults()).generate());
    }

    @Test
    void theReferenceOfCommandsIsCurrent() {
        assertThat(checkout.resolve(CommandsPage.PATH))
                .as(REGENERATE, CommandsPage.PATH)
                .hasContent(CommandsPage.generate(survey.cli(), survey.server()));
    }

    private static void requireNone(List<String> problems, String summary) {
        if (!problems.isEmpty()) {
            fail(summary + ":\n  " + String.join("\n  ", problems));
        }
    }
}
