package io.ridgeline.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JavaProgramsTest {
    @Test
    void aMissingFrameworkHidesNoErrorAboutRidgeline(@TempDir Path folder) throws IOException {
        Files.writeString(
                folder.resolve("Shop.java"),
                """
                import static org.framework.Checks.check;
                import io.ridgeline.client.RidgelineClient;
                import io.ridgeline.client.Removed;
                import org.framework.Component;
                @Component class Shop {
                    void run(RidgelineClient client) {
                        check(client.append("cart-7").send());
                        check(client.append("cart-7").removed());
                        int changed = client.append("cart-7");
                    }
                }
                """);
        String classPath = System.getProperty("java.class.path");

        assertThat(
                        JavaPrograms.errors(
                                folder,
                                Stream.of(classPath.split(File.pathSeparator, -1))
                                        .map(Path::of)
                                        .toList()))
                .map(error -> error.replaceFirst("(\\d): .*", "$1"))
                .containsExactly(
                        "does not compile: Shop.java:3",
                        "does not compile: Shop.java:8",
                        "does not compile: Shop.java:9");
    }
}
