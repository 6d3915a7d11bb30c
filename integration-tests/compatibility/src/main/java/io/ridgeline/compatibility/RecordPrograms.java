package io.ridgeline.compatibility;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// The program behind `integration-tests/compatibility/record-programs`.
public final class RecordPrograms {
    private RecordPrograms() {}

    /// Writes the descriptions of a release, and copies the Java of its examples.
    ///
    /// @param arguments the built checkout of the release, and the folder for the results
    public static void main(String[] arguments)
            throws IOException, InterruptedException, ReflectiveOperationException {
        Checkout checkout = new Checkout(Path.of(arguments[0]));
        Survey survey = new Survey(checkout);
        if (!survey.failedSteps().isEmpty()) {
            throw new IOException("steps of Scenario have failed: " + survey.failedSteps());
        }
        RecordedRelease release = new RecordedRelease(Path.of(arguments[1]));
        UserManual manual = new UserManual(checkout);
        for (Surface surface : Surface.values()) {
            Description description = survey.description(surface);
            description.retain(line -> manual.shows(surface, line));
            release.write(surface, description);
        }
        copyExamples(checkout.resolve("examples"), release.javaSources().resolve("examples"));
        System.out.println("wrote " + release.folder());
    }

    private static void copyExamples(Path examples, Path target) throws IOException {
        for (Path file : Checkout.files(examples, ".java")) {
            Path path = examples.relativize(file);
            if (path.getName(1).endsWith("src") && !file.endsWith("package-info.java")) {
                Path folder = Files.createDirectories(target.resolve(path.getName(0)));
                Files.copy(file, folder.resolve(file.getFileName()));
            }
        }
    }
}
