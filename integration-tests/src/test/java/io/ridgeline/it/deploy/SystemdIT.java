package io.ridgeline.it.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ridgeline.it.process.Command;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.Outcome;
import io.ridgeline.it.process.TestEnvironment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/// Tests `deploy/systemd/ridgeline.service` without installing it. The paths of an installation are
/// replaced by those of the build and of the test.
@Tag("ci")
@Tag("slow")
class SystemdIT {
    private Path folder;
    private Path unit;

    @BeforeEach
    void writeUnit(TestInfo test) throws IOException {
        folder =
                TestEnvironment.folder(
                        SystemdIT.class, test.getTestMethod().orElseThrow().getName());
        unit = folder.resolve("ridgeline.service");
        Files.writeString(folder.resolve("ridgeline.properties"), "ridgeline.log.level=DEBUG\n");
        Files.writeString(
                unit,
                Files.readString(
                                TestEnvironment.root()
                                        .resolve("dist/deploy/systemd/ridgeline.service"))
                        .replace(
                                "/opt/ridgeline/bin/ridgeline", TestEnvironment.script().toString())
                        .replace("/opt/ridgeline", folder.toString())
                        .replace("/etc/ridgeline", folder.toString())
                        .replace("/var/lib/ridgeline", folder.resolve("data").toString()));
    }

    @Test
    void theUnitIsValidAndHardened() {
        assumeTrue(
                Command.of(folder, "sh", "-c", "command -v systemd-analyze").run().exit() == 0,
                "the systemd unit is not tested: needs systemd-analyze");
        Outcome valid = Command.of(folder, "systemd-analyze", "verify", unit.toString()).run();
        assertThat(valid.exit()).as("%s", valid).isZero();
        assertThat(valid.err()).isEmpty();
        Outcome hardened =
                Command.of(
                                folder,
                                "systemd-analyze",
                                "security",
                                "--offline=true",
                                "--threshold=20",
                                unit.toString())
                        .run();
        assertThat(hardened.exit()).as("exposure below 2.0 of 10: %s", hardened).isZero();
    }

    /// The environment of a service contains neither `HOME` nor a locale.
    @Test
    void theCommandWorksInTheEnvironmentOfAService() throws IOException {
        String command =
                Files.readAllLines(unit).stream()
                        .filter(line -> line.startsWith("ExecStart="))
                        .findFirst()
                        .orElseThrow()
                        .substring("ExecStart=".length());
        String start =
                "exec env -i PATH=\"$PATH\" JAVA_HOME=\"$JAVA_HOME\" "
                        + "${RIDGELINE_EXECUTABLE:+RIDGELINE_EXECUTABLE=$RIDGELINE_EXECUTABLE} "
                        + command
                        + " --json --port 0 --management-port 0";
        try (Node node =
                Node.on(folder.resolve("data"))
                        .await(Command.of(folder, "bash", "-c", start).start())) {
            assertThat(node.ready().get("port").asInt()).isPositive();
            assertThat(node.terminate().exit()).as("after SIGTERM").isZero();
        }
    }
}
