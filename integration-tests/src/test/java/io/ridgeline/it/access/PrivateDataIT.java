package io.ridgeline.it.access;

import static java.nio.file.attribute.PosixFilePermission.GROUP_EXECUTE;
import static java.nio.file.attribute.PosixFilePermission.GROUP_READ;
import static java.nio.file.attribute.PosixFilePermission.OTHERS_EXECUTE;
import static java.nio.file.attribute.PosixFilePermission.OTHERS_READ;
import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.it.process.Command;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.Outcome;
import io.ridgeline.it.process.Processes;
import io.ridgeline.it.process.TestEnvironment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Runs a node and the commands that write files with a umask that hides nothing, and then lists
/// every file that another user could read.
@Processes
class PrivateDataIT {
    private final Path folder = TestEnvironment.folder(PrivateDataIT.class, "files");

    @Test
    void otherUsersCanReadNeitherEventsNorSecrets() throws IOException {
        run(
                """
                mkdir -p files/backups
                cd files
                "$1" user add admin --role admin -Dridgeline.auth.users=../users > admin.token
                "$1" cluster init --nodes all=localhost cluster > /dev/null
                """);
        try (Node node = start()) {
            run(
                    node,
                    """
                    "$1" append customer-7 --type Registered --data '{"mail": "ann@example.org"}'
                    "$1" user add shop --server "$RIDGELINE_SERVER" > shop.token
                    "$1" export > events.jsonl
                    "$1" read --all > events.txt
                    "$1" diagnostics --output diagnostics.zip
                    "$1" backup create backups
                    """);
            assertThat(readable(folder.resolve("files"))).allMatch(this::isEmpty);
        }

        // Folders of an earlier release. The node must not close a folder that all users share, and
        // cannot close the root of a volume in Kubernetes.
        run("chmod -R a+rX files/data files/backups; chmod 1777 files/data");
        try (Node node = start()) {
            run(node, "\"$1\" backup create backups");
            assertThat(readable(folder.resolve("files")))
                    .filteredOn(file -> !isEmpty(file))
                    .map(file -> file.getFileName().toString())
                    .isSubsetOf("storage-type", "folder-identity", "last-backup");
            assertThat(Files.getPosixFilePermissions(folder.resolve("files/data")))
                    .contains(OTHERS_EXECUTE);
        }
    }

    private boolean isEmpty(Path file) {
        return file.toFile().length() == 0;
    }

    private Node start() {
        return Node.on(folder.resolve("files/data"))
                .await(
                        shell(
                                        """
                                        exec "$1" start --json --data files/data --port 0 --management-port 0 \\
                                          -Dridgeline.partitions=1 -Dridgeline.auth.users=users
                                        """)
                                .start());
    }

    private Command shell(String commands) {
        return Command.bash(folder, "umask 0\n" + commands, TestEnvironment.script().toString());
    }

    private void run(Node node, String commands) {
        run(
                "cd files; export RIDGELINE_SERVER=localhost:%d RIDGELINE_TOKEN=$(cat admin.token)\n%s"
                        .formatted(node.port(), commands));
    }

    private void run(String commands) {
        Outcome outcome = shell(commands).run();
        assertThat(outcome.exit()).as("%s", outcome).isZero();
    }

    /// {@return the files at or below a path that its group or others can reach and read}
    private static List<Path> readable(Path path) throws IOException {
        Set<PosixFilePermission> mode = Files.getPosixFilePermissions(path);
        if (!Files.isDirectory(path)) {
            return Collections.disjoint(mode, Set.of(GROUP_READ, OTHERS_READ))
                    ? List.of()
                    : List.of(path);
        }
        List<Path> found = new ArrayList<>();
        if (!Collections.disjoint(mode, Set.of(GROUP_EXECUTE, OTHERS_EXECUTE))) {
            try (Stream<Path> children = Files.list(path)) {
                for (Path child : children.toList()) {
                    found.addAll(readable(child));
                }
            }
        }
        return found;
    }
}
