package io.ridgeline.api.forms;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class ReleaseTest {
    private static final String COMMIT = "1a2b3c4d5e6f7a8b9c0d1a2b3c4d5e6f7a8b9c0d";

    @Test
    void peopleSeeTheBeginningOfTheCommit() {
        Release release = Release.parse("0.4.0\r\n" + COMMIT + "\r\n");

        assertThat(release).isEqualTo(new Release("0.4.0", COMMIT));
        assertThat(release.describe()).isEqualTo("0.4.0 (1a2b3c4d)");
        assertThat(Release.parse("0.4.0\n1a2b3c4").describe()).isEqualTo("0.4.0 (1a2b3c4)");
    }

    @Test
    void aPlaceholderIsNotACommit() {
        for (String placeholder : List.of("", "$Format:%H$", "${git.commit.id}", "unknown")) {
            Release release = Release.parse("0.4.0\n" + placeholder);

            assertThat(release).isEqualTo(new Release("0.4.0", ""));
            assertThat(release.describe()).isEqualTo("0.4.0");
        }
    }
}
