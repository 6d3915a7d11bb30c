package io.ridgeline.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ConfigurationKeysTest {
    @TempDir Path folder;

    private static Description node(Map<String, String> defaults) {
        return ConfigurationKeys.describeNode(new TreeMap<>(defaults));
    }

    @Test
    void aKeyAndItsDefaultMustStay() {
        Description release = node(Map.of("a", "1", "b", "2", "c", "3"));
        assertThat(node(Map.of("b", "", "c", "4", "d", "5")).breaksSince(release))
                .containsExactly(
                        "lost: a : is accepted",
                        "new restriction: b ! has no default",
                        "new restriction: c ! defaults to 4");
    }

    @Test
    void mappingsGiveTheirKeysWithDefaultsAndDescriptions() throws IOException {
        Path source =
                Files.writeString(
                        folder.resolve("A.java"),
                        """
                        package p;
                        @ConfigMapping(prefix = "q")
                        interface A {
                            Tls tls();
                            interface Tls {
                                /// The first
                                /// line.
                                @WithDefault("1m") Duration reloadAfter();
                                @WithName("x.y") String other();
                            }
                        }
                        @ConfigurationProperties("s")
                        record B(@DefaultValue("5") int readTimeout) {}
                        """);
        assertThat(MappedKeys.in(new JavaSources(List.of(source))))
                .containsExactly(
                        new MappedKeys.Key("q.tls.reload-after", "1m", "The first line.", false),
                        new MappedKeys.Key("q.tls.x.y", "", "", false),
                        new MappedKeys.Key("s.read-timeout", "5", "", false));
    }

    @Test
    void aReferenceFileGivesItsNestedKeys() {
        Description description = new Description();
        ConfigurationKeys.describeHocon(
                "pekko", "a {\n  # Text.\n  b {\n  }\n  c.d = 5s\n}\n", description);
        assertThat(description.lines())
                .containsExactly("pekko a.c.d ! defaults to 5s", "pekko a.c.d : is accepted");
    }
}
