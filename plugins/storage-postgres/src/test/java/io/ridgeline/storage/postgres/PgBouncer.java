package io.ridgeline.storage.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ridgeline.spi.tck.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;

/// A real PgBouncer in front of a [TestDatabase], with a pool for each mode.
public final class PgBouncer implements AutoCloseable {
    private static final Path PROGRAM = Path.of("/usr/sbin/pgbouncer");

    private final int port = FreePorts.tcp();
    private final Process process;

    public PgBouncer(TestDatabase database, Path folder) throws IOException {
        assumeTrue(
                Files.isExecutable(PROGRAM),
                "PgBouncer is missing; .ci/prepare-postgres installs it");
        Path config =
                Files.writeString(
                        folder.resolve("pgbouncer.ini"),
                        """
                        [databases]
                        session = host=127.0.0.1 port=%1$d dbname=postgres user=postgres pool_mode=session
                        transaction = host=127.0.0.1 port=%1$d dbname=postgres user=postgres pool_mode=transaction
                        statement = host=127.0.0.1 port=%1$d dbname=postgres user=postgres pool_mode=statement
                        [pgbouncer]
                        listen_addr = 127.0.0.1
                        listen_port = %2$d
                        unix_socket_dir =
                        auth_type = any
                        """
                                .formatted(database.port(), port));
        List<String> command = new ArrayList<>(List.of(PROGRAM.toString(), config.toString()));
        if (System.getProperty("user.name").equals("root")) {
            // It refuses to run as root.
            command.add(1, "--user=nobody");
        }
        Path log = folder.resolve("pgbouncer.log");
        process =
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(log.toFile())
                        .start();
        Awaitility.await("PgBouncer")
                .atMost(Duration.ofMinutes(1))
                .until(() -> !process.isAlive() || Files.readString(log).contains("process up"));
        assertThat(log).content().contains("process up");
    }

    /// {@return the settings of a storage that connects through the pool with a mode}
    public Map<String, String> route(Map<String, String> settings, String mode) {
        return TestDatabase.with(
                settings, "url", "jdbc:postgresql://127.0.0.1:%d/%s".formatted(port, mode));
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
