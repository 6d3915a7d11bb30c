package io.ridgeline.server.setup;

import io.ridgeline.input.SystemErrors;
import io.ridgeline.runtime.access.UserFile;
import io.ridgeline.runtime.provider.ProviderKind;
import io.ridgeline.server.command.UsageException;
import io.ridgeline.spi.config.ConfigFiles;
import io.ridgeline.spi.config.ConfigurationException;
import io.ridgeline.spi.transport.TransportProvider;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The folder of `cluster init`: a subfolder for each host, and what it takes to write further
/// ones. All files are for their owner only. A command that fails leaves no half-written folder.
final class ClusterFolder {
    static final String AUTHORITY = "ca.pem";
    static final String AUTHORITY_KEY = "ca.key";
    static final String TOKEN = "admin.token";

    private static final String PLAN = "cluster.properties";
    private static final String CLUSTER_KEY = "cluster.key";
    private static final String USERS = "users.properties";
    private static final String NODES = "nodes";
    private static final int CLUSTER_KEY_BYTES = 32;

    private final Path folder;
    private final Instant now = Instant.now();

    /// The files of the operator's own authority.
    ///
    /// @param certificates null for those in the folder
    /// @param key null for that in the folder
    record AuthorityFiles(@Nullable Path certificates, @Nullable Path key) {}

    /// A folder for a host that a command has written.
    ///
    /// @param expiry that of its certificate
    record Written(Host host, Instant expiry) {}

    private record Plan(List<Host> hosts, SortedMap<String, String> shared) {}

    private interface Writer<T> {
        T write(Path folder) throws IOException, GeneralSecurityException;
    }

    ClusterFolder(Path folder) {
        this.folder = folder;
    }

    /// Writes the folder.
    ///
    /// @param shared further keys for all nodes
    List<Written> init(List<Host> hosts, SortedMap<String, String> shared, AuthorityFiles own)
            throws IOException, GeneralSecurityException {
        if ((own.certificates() == null) != (own.key() == null)) {
            throw new UsageException("--ca-cert and --ca-key need each other");
        }
        Authority authority = own.key() == null ? Authority.create(now) : authority(own);
        return create(
                folder,
                root -> {
                    write(root.resolve(AUTHORITY), Pem.of(authority.chain()));
                    if (own.key() == null) {
                        write(root.resolve(AUTHORITY_KEY), Pem.of(authority.key()));
                    }
                    byte[] secret = new byte[CLUSTER_KEY_BYTES];
                    new SecureRandom().nextBytes(secret);
                    write(
                            root.resolve(CLUSTER_KEY),
                            Base64.getEncoder().encodeToString(secret) + "\n");
                    write(
                            root.resolve(USERS),
                            "# The same on all nodes. Add further users with 'ridgeline user add --server'.\n");
                    write(
                            root.resolve(TOKEN),
                            UserFile.addUser(root.resolve(USERS), "admin", "admin", null) + "\n");
                    save(root, new Plan(hosts, shared));
                    List<Written> written = new ArrayList<>();
                    for (Host host : hosts) {
                        written.add(
                                writeNode(
                                        root,
                                        host,
                                        new NodeSettings(host, hosts, hosts.size(), shared),
                                        authority));
                    }
                    return written;
                });
    }

    /// Writes the folder of a node that joins later.
    Written add(Host host, AuthorityFiles own) throws IOException, GeneralSecurityException {
        Plan plan = plan();
        List<Host> all = Host.parseAll(join(plan.hosts()) + "," + host);
        Written written =
                writeNode(
                        folder,
                        host,
                        new NodeSettings(host, plan.hosts(), 0, plan.shared()),
                        authority(new AuthorityFiles(null, own.key())));
        save(folder, new Plan(all, plan.shared()));
        return written;
    }

    /// Issues a new certificate for each node.
    List<Written> renew(AuthorityFiles own) throws IOException, GeneralSecurityException {
        List<Host> hosts = plan().hosts();
        Authority authority = authority(new AuthorityFiles(null, own.key()));
        List<Written> written = new ArrayList<>();
        for (Host host : hosts) {
            written.add(writeCertificate(folder.resolve(host.node()), host, authority));
        }
        return written;
    }

    /// {@return the addresses of all nodes for clients, separated by commas}
    String servers() throws IOException {
        return plan().hosts().stream()
                .map(host -> host.endpoint(Host.Port.CLIENTS))
                .collect(Collectors.joining(","));
    }

    /// {@return the buckets of the cluster that [#init] has written}
    BucketChoice buckets() throws IOException {
        Plan plan = plan();
        Host first = plan.hosts().getFirst();
        int founders = plan.hosts().size();
        NodeSettings settings = new NodeSettings(first, plan.hosts(), founders, plan.shared());
        return BucketChoice.of(settings.load(folder.resolve(first.node())).values(), founders);
    }

    private Authority authority(AuthorityFiles own) throws IOException, GeneralSecurityException {
        Path certificates =
                Objects.requireNonNullElse(own.certificates(), folder.resolve(AUTHORITY));
        Path key = Objects.requireNonNullElse(own.key(), folder.resolve(AUTHORITY_KEY));
        if (own.key() == null && !Files.exists(key)) {
            throw new UsageException(
                    key + " does not exist; name the key of the authority with --ca-key");
        }
        return Authority.of(readText(certificates), readText(key), now);
    }

    /// A file of another kind is read, too, so that the error is about its content.
    private static String readText(Path file) {
        try {
            return Files.readString(file, StandardCharsets.ISO_8859_1);
        } catch (IOException e) {
            throw new ConfigurationException(
                    SystemErrors.describe(SystemErrors.naming(file, e)), e);
        }
    }

    private Written writeNode(Path root, Host host, NodeSettings settings, Authority authority)
            throws IOException, GeneralSecurityException {
        return create(
                root.resolve(host.node()),
                node -> {
                    write(node.resolve(NodeSettings.CONFIGURATION), settings.text());
                    for (Map.Entry<String, String> copy :
                            Map.of(
                                            AUTHORITY,
                                            NodeSettings.AUTHORITY,
                                            CLUSTER_KEY,
                                            NodeSettings.CLUSTER_KEY,
                                            USERS,
                                            NodeSettings.USERS)
                                    .entrySet()) {
                        write(
                                node.resolve(copy.getValue()),
                                ConfigFiles.readText(root.resolve(copy.getKey())));
                    }
                    Written written = writeCertificate(node, host, authority);
                    settings.load(node)
                            .provider(ProviderKind.TRANSPORT, TransportProvider.class)
                            .call(TransportProvider::createIdentity);
                    return written;
                });
    }

    private Written writeCertificate(Path node, Host host, Authority authority)
            throws IOException, GeneralSecurityException {
        Authority.Issued issued = authority.issue(host.node(), host.address(), now);
        write(node.resolve(NodeSettings.CERTIFICATE), issued.pem());
        return new Written(host, issued.expiry());
    }

    private Plan plan() throws IOException {
        Path file = folder.resolve(PLAN);
        if (!Files.isRegularFile(file)) {
            throw new ConfigurationException(
                    file
                            + " does not exist; name the folder that 'ridgeline cluster init' has written");
        }
        Properties properties = new Properties();
        properties.load(new StringReader(ConfigFiles.readText(file)));
        SortedMap<String, String> shared = new TreeMap<>();
        properties
                .stringPropertyNames()
                .forEach(key -> shared.put(key, properties.getProperty(key)));
        try {
            return new Plan(
                    Host.parseAll(Objects.requireNonNullElse(shared.remove(NODES), "")), shared);
        } catch (UsageException e) {
            throw new ConfigurationException(file + ", key " + NODES + ": " + e.getMessage(), e);
        }
    }

    private static void save(Path root, Plan plan) throws IOException {
        write(
                root.resolve(PLAN),
                "# Read by 'ridgeline cluster add' and 'renew'. Further keys go into the configuration of new nodes.\n"
                        + NodeSettings.lines(Map.of(NODES, join(plan.hosts())))
                        + NodeSettings.lines(plan.shared()));
    }

    private static String join(List<Host> hosts) {
        return hosts.stream().map(Host::toString).collect(Collectors.joining(","));
    }

    /// Fills a folder that is new or empty, and empties it again after a failure.
    private static <T> T create(Path target, Writer<T> writer)
            throws IOException, GeneralSecurityException {
        boolean existed = Files.exists(target);
        if (existed && !isEmptyFolder(target)) {
            throw new ConfigurationException(
                    target + " exists, and is not an empty folder; name another one");
        }
        Files.createDirectories(target);
        try {
            return writer.write(target);
        } catch (IOException | GeneralSecurityException | RuntimeException e) {
            Path real = target.toRealPath();
            try (Stream<Path> files = Files.walk(real)) {
                for (Path file :
                        files.skip(existed ? 1 : 0).sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            }
            throw e;
        }
    }

    private static boolean isEmptyFolder(Path path) throws IOException {
        if (!Files.isDirectory(path)) {
            return false;
        }
        try (Stream<Path> files = Files.list(path)) {
            return files.findAny().isEmpty();
        }
    }

    /// Replaces a file in one step. Like every temporary file, it is open to its owner only.
    private static void write(Path file, String text) throws IOException {
        Path parent =
                Files.createDirectories(Objects.requireNonNull(file.toAbsolutePath().getParent()));
        Path next = Files.createTempFile(parent, "ridgeline", ".new");
        Files.writeString(next, text);
        Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
    }
}
