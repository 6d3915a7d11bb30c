package io.ridgeline.compatibility;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// The program behind `integration-tests/compatibility/write-references`.
public final class WriteReferences {
    private WriteReferences() {}

    /// Writes the references of commands and of configuration keys.
    ///
    /// @param arguments the built checkout
    public static void main(String[] arguments)
            throws IOException, InterruptedException, ReflectiveOperationException {
        Checkout checkout = new Checkout(Path.of(arguments[0]));
        try (Programs programs = new Programs(checkout)) {
            write(checkout.resolve(CommandsPage.PATH), CommandsPage.generate(CliCommands.load()));
            write(
                    checkout.resolve(ConfigurationPage.PATH),
                    new ConfigurationPage(checkout, ConfigurationKeys.defaults(programs))
                            .generate());
        }
    }

    private static void write(Path page, String text) throws IOException {
        Files.createDirectories(page.resolveSibling(""));
        Files.writeString(page, text);
        System.out.println("wrote " + page);
    }
}
