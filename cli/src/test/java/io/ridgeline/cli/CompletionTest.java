package io.ridgeline.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Calls the completion in a real Bash, as the tab key does.
class CompletionTest {
    private static final String COMPLETE =
            """
            source completion.sh
            COMP_LINE=$1
            read -ra COMP_WORDS <<< "$1"
            COMP_CWORD=$((${#COMP_WORDS[@]} - 1))
            read -r _ _ _ _ function _ < <(complete -p ridgeline)
            $function 2> /dev/null
            echo "${COMPREPLY[*]}"
            """;

    @TempDir static Path folder;

    @BeforeAll
    static void writeScript() throws IOException {
        Files.writeString(
                folder.resolve("completion.sh"),
                CommandRun.of("", "", Set.of(), "completion").out());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    parti                       | partition
                    partition tr                | transfer
                    partition transfer 0 --fo   | --force
                    status --ca comp            | completion.sh
                    storage re                  | repair
                    start --man                 | --management-port
                    start --config comp         | completion.sh
                    dev --ba                    | --base-port
                    cluster init setup --ca-k   | --ca-key
                    user add ann --con          | --config
                    user add ann --ser          | --server
                    """)
    void commandsOptionsAndFilesOfBothProgramsAreCompleted(String typed, String offered)
            throws IOException {
        Process bash =
                new ProcessBuilder("bash", "-c", COMPLETE, "bash", "ridgeline " + typed)
                        .directory(folder.toFile())
                        .redirectErrorStream(true)
                        .start();
        assertThat(new String(bash.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip())
                .isEqualTo(offered);
    }
}
