package io.ridgeline.server.setup;

import io.ridgeline.admin.json.JsonFields;
import io.ridgeline.cli.server.ClusterSyntax;
import io.ridgeline.cli.server.ClusterSyntax.FolderCommand;
import io.ridgeline.cli.server.ClusterSyntax.NewNodesCommand;
import io.ridgeline.server.command.CommandError;
import io.ridgeline.server.command.Settings;
import io.ridgeline.server.command.UsageException;
import io.ridgeline.server.setup.ClusterFolder.AuthorityFiles;
import io.ridgeline.server.setup.ClusterFolder.Written;
import io.ridgeline.server.setup.Host.Port;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// The commands `cluster init`, `cluster add` and `cluster renew`.
public final class ClusterCommand {
    private final FolderCommand line;

    private ClusterCommand(FolderCommand line) {
        this.line = line;
    }

    /// {@return the exit code of a command}
    public static int run(FolderCommand line) {
        try {
            new ClusterCommand(line).execute();
            return 0;
        } catch (GeneralSecurityException e) {
            new CommandError("INVALID_CONFIGURATION", "cannot use the authority: " + e.getMessage())
                    .print(line.common.json);
            return 1;
        } catch (IOException e) {
            throw new UncheckedIOException("cannot use a file", e);
        }
    }

    private void execute() throws IOException, GeneralSecurityException {
        Path path = line.folder.toPath();
        ClusterFolder folder = new ClusterFolder(path);
        Path key = path(line.caKey);
        switch (line) {
            case ClusterSyntax.Init init -> {
                SortedMap<String, String> shared = Settings.properties(init.settings);
                if (init.cores != null) {
                    BucketChoice.addForCores(init.cores, shared);
                }
                List<Host> hosts = hosts(init);
                String zones = ReplicaChoice.addForZones(hosts, shared);
                List<Written> written =
                        folder.init(
                                hosts, shared, new AuthorityFiles(path(init.caCertificate), key));
                BucketChoice choice = folder.buckets();
                print(
                        path,
                        written,
                        Collections.singletonMap("buckets", choice.buckets()),
                        """
                        %s

                        Copy each node's folder to its host, and run 'ridgeline start' in it. Then:
                          export RIDGELINE_SERVER=%s
                          export RIDGELINE_CA=%s RIDGELINE_TOKEN=$(cat %s)
                          ridgeline status
                        %sThe console is at https://%s/console/
                        Keep %s safe, and off the hosts: 'cluster add' and 'cluster renew' need it.\
                        """
                                .formatted(
                                        choice.text(),
                                        folder.servers(),
                                        quoted(path.resolve(ClusterFolder.AUTHORITY)),
                                        quoted(path.resolve(ClusterFolder.TOKEN)),
                                        zones,
                                        written.getFirst().host().endpoint(Port.MANAGEMENT),
                                        path));
            }
            case ClusterSyntax.Add add -> {
                List<Host> hosts = hosts(add);
                if (hosts.size() > 1) {
                    throw new UsageException("add one node at a time");
                }
                Host host = hosts.getFirst();
                print(
                        path,
                        List.of(folder.add(host, new AuthorityFiles(null, key))),
                        Map.of(),
                        """
                        Copy the folder to its host, and run 'ridgeline start' in it. Then give the node its share:
                          ridgeline node add %s --wait\
                        """
                                .formatted(host.node()));
            }
            case ClusterSyntax.Renew _ -> {
                print(
                        path,
                        folder.renew(new AuthorityFiles(null, key)),
                        Map.of(),
                        "Copy "
                                + NodeSettings.CERTIFICATE
                                + " of each folder to its host. The nodes use it within a minute, without a restart.");
            }
        }
    }

    private static List<Host> hosts(NewNodesCommand line) {
        if (line.nodes.isEmpty()) {
            throw new UsageException("--nodes is missing");
        }
        return Host.parseAll(String.join(",", line.nodes));
    }

    private static @Nullable Path path(@Nullable File file) {
        return file == null ? null : file.toPath();
    }

    /// {@return a path as one word for a shell}
    private static String quoted(Path path) {
        String text = path.toAbsolutePath().normalize().toString();
        return text.matches("[\\w./-]+") ? text : "'" + text.replace("'", "'\\''") + "'";
    }

    /// @param shared further fields for the JSON of each node
    private void print(Path folder, List<Written> nodes, Map<String, ?> shared, String nextSteps) {
        for (Written each : nodes) {
            Host host = each.host();
            System.out.println(
                    line.common.json
                            ? new JsonFields()
                                    .put("node", host.node())
                                    .put("folder", folder.resolve(host.node()).toString())
                                    .put("address", host.endpoint(Port.CLIENTS))
                                    .put("certificateExpires", each.expiry().toString())
                                    .putAll(shared)
                                    .toString()
                            : "%s  for %s, with a certificate until %s"
                                    .formatted(
                                            folder.resolve(host.node()),
                                            host.address(),
                                            LocalDate.ofInstant(each.expiry(), ZoneOffset.UTC)));
        }
        if (!line.common.json) {
            System.out.println();
            System.out.println(nextSteps);
        }
    }
}
