package io.ridgeline.server.setup;

import static io.ridgeline.server.setup.BucketChoice.CORES;

import io.ridgeline.admin.json.JsonFields;
import io.ridgeline.server.command.Arguments;
import io.ridgeline.server.command.CommandError;
import io.ridgeline.server.command.UsageException;
import io.ridgeline.server.setup.ClusterFolder.AuthorityFiles;
import io.ridgeline.server.setup.ClusterFolder.Written;
import io.ridgeline.server.setup.Host.Port;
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
    private static final String NODES = "--nodes";
    private static final String CA_CERT = "--ca-cert";
    private static final String CA_KEY = "--ca-key";

    private final Arguments arguments;

    private ClusterCommand(Arguments arguments) {
        this.arguments = arguments;
    }

    /// {@return the exit code of a command}
    public static int run(Arguments arguments) {
        try {
            new ClusterCommand(arguments).execute();
            return 0;
        } catch (GeneralSecurityException e) {
            new CommandError("INVALID_CONFIGURATION", "cannot use the authority: " + e.getMessage())
                    .print(arguments.json());
            return 1;
        } catch (IOException e) {
            throw new UncheckedIOException("cannot use a file", e);
        }
    }

    private void execute() throws IOException, GeneralSecurityException {
        Path path = Path.of(arguments.parameter());
        ClusterFolder folder = new ClusterFolder(path);
        AuthorityFiles own = new AuthorityFiles(path(CA_CERT), path(CA_KEY));
        switch (arguments.command()) {
            case CLUSTER_INIT -> {
                SortedMap<String, String> shared = arguments.properties();
                arguments.value(CORES).ifPresent(cores -> BucketChoice.addForCores(cores, shared));
                List<Written> written = folder.init(hosts(), shared, own);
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
                        The console is at https://%s/console/
                        Keep %s safe, and off the hosts: 'cluster add' and 'cluster renew' need it.\
                        """
                                .formatted(
                                        choice.text(),
                                        folder.servers(),
                                        quoted(path.resolve(ClusterFolder.AUTHORITY)),
                                        quoted(path.resolve(ClusterFolder.TOKEN)),
                                        written.getFirst().host().endpoint(Port.MANAGEMENT),
                                        path));
            }
            case CLUSTER_ADD -> {
                refuse(CORES, CA_CERT, "-D");
                List<Host> hosts = hosts();
                if (hosts.size() > 1) {
                    throw new UsageException("add one node at a time");
                }
                Host host = hosts.getFirst();
                print(
                        path,
                        List.of(folder.add(host, own)),
                        Map.of(),
                        """
                        Copy the folder to its host, and run 'ridgeline start' in it. Then give the node its share:
                          ridgeline node add %s --wait\
                        """
                                .formatted(host.node()));
            }
            case CLUSTER_RENEW -> {
                refuse(NODES, CORES, CA_CERT, "-D");
                print(
                        path,
                        folder.renew(own),
                        Map.of(),
                        "Copy "
                                + NodeSettings.CERTIFICATE
                                + " of each folder to its host. The nodes use it within a minute, without a restart.");
            }
            default ->
                    throw new IllegalArgumentException(
                            "not a command for clusters: " + arguments.command());
        }
    }

    private List<Host> hosts() {
        if (!arguments.has(NODES)) {
            throw new UsageException(NODES + " is missing");
        }
        return Host.parseAll(String.join(",", arguments.values(NODES)));
    }

    private @Nullable Path path(String option) {
        return arguments.value(option).map(Path::of).orElse(null);
    }

    private void refuse(String... options) {
        for (String option : options) {
            if (arguments.has(option)) {
                throw new UsageException(option + " does not apply to this command");
            }
        }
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
                    arguments.json()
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
        if (!arguments.json()) {
            System.out.println();
            System.out.println(nextSteps);
        }
    }
}
