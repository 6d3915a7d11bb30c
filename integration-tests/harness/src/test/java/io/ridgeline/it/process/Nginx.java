package io.ridgeline.it.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/// Runs nginx, or skips the test if it is not installed.
public final class Nginx {
    private Nginx() {}

    /// Starts nginx, and waits until it listens.
    ///
    /// @param home receives `nginx.conf` and the temporary files
    /// @param http the directives of the `http` block
    public static Command.Running start(Path home, String http) throws IOException {
        TestEnvironment.assumeInstalled("nginx");
        String temporaryFolders =
                Stream.of("client_body", "proxy", "fastcgi", "uwsgi", "scgi")
                        .map("%1$s_temp_path %1$s;"::formatted)
                        .collect(Collectors.joining(" "));
        Files.writeString(
                Files.createDirectories(home).resolve("nginx.conf"),
                """
                daemon off; master_process off; pid nginx.pid; events {}
                http {
                  access_log off; %s
                  %s
                }
                """
                        .formatted(temporaryFolders, http));
        Command.Running nginx =
                Command.of(home, "nginx", "-p", home.toString(), "-e", "stderr", "-c", "nginx.conf")
                        .start();
        Awaitility.await()
                .atMost(Duration.ofMinutes(1))
                .until(() -> Files.exists(home.resolve("nginx.pid")) || !nginx.process().isAlive());
        assertThat(nginx.process().isAlive()).as(nginx.err()).isTrue();
        return nginx;
    }
}
