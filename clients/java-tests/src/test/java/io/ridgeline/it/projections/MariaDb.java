package io.ridgeline.it.projections;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ridgeline.it.process.Command;
import io.ridgeline.spi.tck.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// A real MariaDB with an empty database.
final class MariaDb implements AutoCloseable {
    private static final Path PROGRAM = Path.of("/usr/sbin/mariadbd");

    private final int port = FreePorts.tcp();
    private final Command.Running server;

    MariaDb(Path folder) throws IOException {
        assumeTrue(
                Files.isExecutable(PROGRAM),
                "MariaDB is missing; .ci/prepare-postgres installs it");
        Path data = Files.createDirectories(folder.resolve("data"));
        Files.createDirectory(data.resolve("shop"));
        server =
                Command.of(
                                folder,
                                PROGRAM.toString(),
                                "--no-defaults",
                                "--user=" + System.getProperty("user.name"),
                                "--datadir=" + data,
                                "--socket=socket",
                                "--bind-address=127.0.0.1",
                                "--port=" + port,
                                "--skip-grant-tables",
                                "--character-set-server=latin1",
                                "--innodb-log-file-size=8M")
                        .start();
        Accounts.until(() -> assertThat(server.err()).contains("ready for connections"));
    }

    String url() {
        return "jdbc:mariadb://127.0.0.1:" + port + "/shop?user=root";
    }

    @Override
    public void close() {
        server.close();
    }
}
