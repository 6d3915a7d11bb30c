package io.ridgeline.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// Compares this build with the manual of the last release, and with the generated references.
@Tag("ci")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ProgramsIT {
    private static final String REGENERATE =
            "%s is outdated; run integration-tests/compatibility/write-references";

    private final Checkout checkout = new Checkout(Path.of(System.getProperty("ridgeline.root")));
    private final IntendedBreaks intended;
    private final Survey survey;

    ProgramsIT() throws Exception {
        intended = IntendedBreaks.parse(Files.readAllLines(checkout.resolve(IntendedBreaks.PATH)));
        survey = new Survey(checkout);
    }

    @Test
    void programsOfTheLastReleaseBreakOnlyAsIntended() throws IOException {
        RecordedRelease release =
                new RecordedRelease(checkout.resolve("integration-tests/compatibility/programs"));
        requireNone(
                intended.differencesFrom(release.breaksIn(checkout, survey)),
                "the last release's manual shows these; undo each break, or, if users gain from it, list it in "
                        + IntendedBreaks.PATH);
    }

    @Test
    void theChangelogHasTheStepForEachIntendedBreak() throws IOException {
        requireNone(
                intended.stepsMissingIn(Files.readString(checkout.resolve("CHANGELOG.md"))),
                "add these steps to \"What you must do\" of the next release in CHANGELOG.md");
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
                        + " integration-tests/compatibility/write-references");
    }

    @Test
    void theReferenceOfKeysIsCurrent() throws Exception {
        assertThat(checkout.resolve(ConfigurationPage.PATH))
                .as(REGENERATE, ConfigurationPage.PATH)
                .hasContent(new ConfigurationPage(checkout, survey.defaults()).generate());
    }

    @Test
    void aReleasePromisesNothingAboutExpertsSettings() throws IOException {
        UserManual manual = new UserManual(checkout);

        assertThat(survey.defaults().keySet())
                .filteredOn(key -> !manual.shows(Surface.CONFIGURATION, key + " : is accepted"))
                .contains(
                        "ridgeline.timings.transfer",
                        "ridgeline.fault-tolerance.circuit.delay",
                        "ridgeline.storage.file.heads")
                .doesNotContain("ridgeline.timings.detector", "ridgeline.storage.file.pack-after");
    }

    @Test
    void theReferenceOfCommandsIsCurrent() {
        assertThat(checkout.resolve(CommandsPage.PATH))
                .as(REGENERATE, CommandsPage.PATH)
                .hasContent(CommandsPage.generate(survey.cli()));
    }

    private static void requireNone(List<String> problems, String summary) {
        if (!problems.isEmpty()) {
            fail(summary + ":\n  " + String.join("\n  ", problems));
        }
    }
}
