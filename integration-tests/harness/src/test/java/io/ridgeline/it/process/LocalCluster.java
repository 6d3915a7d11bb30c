package io.ridgeline.it.process;

import io.grpc.StatusRuntimeException;
import io.ridgeline.api.v1.GetStatusRequest;
import io.ridgeline.api.v1.GetStatusResponse;
import io.ridgeline.api.v1.MemberStatus;
import io.ridgeline.api.v1.PartitionStatus;
import io.ridgeline.spi.tck.FreePorts;
import io.ridgeline.transport.libp2p.identity.IdentityFile;
import io.ridgeline.transport.libp2p.identity.IdentityKey;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.jspecify.annotations.Nullable;

/// A cluster of local [nodes][Node], named `n1`, `n2` and so on. Each node keeps its identity,
/// ports, data and log when it restarts.
public final class LocalCluster implements AutoCloseable {
    /// From the Debian package `libfaketime`.
    private static final Path FAKE_TIME =
            Path.of("/usr/lib/x86_64-linux-gnu/faketime/libfaketime.so.1");

    /// The configuration key with the addresses of seeds.
    public static final String SEEDS = "ridgeline.topology.gossip.seeds";

    private final Path folder;
    private final List<Member> members = new CopyOnWriteArrayList<>();

    /// Whether a node reaches another one through a proxy, which the test can cut.
    private boolean hasProxies;

    /// The permanent settings of a node, and its current run.
    private static final class Member {
        final String name;
        final Path folder;
        final int port = FreePorts.tcp();
        final int clusterPort = FreePorts.tcp();
        final int gossipPort = FreePorts.udp();
        String zone = "";
        Node.Launcher launcher;
        @Nullable NodeRun launched;
        volatile @Nullable Node node;

        Member(String name, Path folder) {
            this.name = name;
            this.folder = folder;
            launcher = Node.on(data());
        }

        Path disk() {
            return folder.resolve("disk");
        }

        Path data() {
            return disk().resolve("data");
        }

        Path identity() {
            return folder.resolve("identity.key");
        }
    }

    private LocalCluster(Path folder, int nodes) {
        this.folder = folder;
        for (int i = 1; i <= nodes; i++) {
            members.add(new Member("n" + i, folder.resolve("n" + i)));
        }
        for (Member member : members) {
            member.launcher =
                    Node.on(member.data())
                            .in(member.folder)
                            .port(member.port)
                            .with("ridgeline.node", member.name)
                            .with("ridgeline.transport.type", "libp2p")
                            .with(
                                    "ridgeline.transport.libp2p.listen",
                                    "127.0.0.1:" + member.clusterPort)
                            .with(
                                    "ridgeline.transport.libp2p.identity-file",
                                    member.identity().toString());
        }
    }

    /// {@return a cluster in an empty directory, whose nodes are not started yet}
    public static LocalCluster of(Path folder, int nodes) {
        return of(folder, nodes, launcher -> launcher);
    }

    /// {@return a cluster in an empty directory, whose nodes are not started yet}
    ///
    /// @param launcher adds settings for all nodes
    public static LocalCluster of(Path folder, int nodes, UnaryOperator<Node.Launcher> launcher) {
        return of(folder, nodes, (_, _, port) -> port, launcher);
    }

    /// {@return a cluster in an empty directory, whose nodes are not started yet}
    ///
    /// @param links the ports through which the nodes reach each other
    /// @param launcher adds settings for all nodes
    public static LocalCluster of(
            Path folder, int nodes, Links links, UnaryOperator<Node.Launcher> launcher) {
        return inZones(folder, Collections.nCopies(nodes, ""), links, launcher);
    }

    /// {@return a cluster in an empty directory, whose nodes are not started yet}
    ///
    /// @param zones the zone of each node; empty for none
    public static LocalCluster inZones(
            Path folder, List<String> zones, Links links, UnaryOperator<Node.Launcher> launcher) {
        LocalCluster cluster = new LocalCluster(folder, zones.size());
        cluster.members.forEach(member -> member.zone = zones.get(cluster.number(member) - 1));
        for (Member member : cluster.members) {
            String list = cluster.memberList(member, links);
            member.launcher =
                    launcher.apply(member.launcher.with("ridgeline.topology.static.members", list));
        }
        return cluster;
    }

    /// {@return a cluster in an empty directory, whose nodes are not started yet, and find each
    /// other only by gossip with the first one}
    public static LocalCluster gossiping(Path folder, int nodes) {
        LocalCluster cluster = new LocalCluster(folder, nodes);
        for (Member member : cluster.members) {
            gossip(member, cluster.members.getFirst())
                    .with("ridgeline.topology.gossip.founders", Integer.toString(nodes));
        }
        return cluster;
    }

    private static Node.Launcher gossip(Member member, Member seed) {
        return member.launcher
                .with("ridgeline.topology.type", "gossip")
                .with("ridgeline.topology.gossip.listen", "127.0.0.1:" + member.gossipPort)
                .with(SEEDS, "127.0.0.1:" + seed.gossipPort);
    }

    /// {@return the names and identities of all nodes, as `name=identity`}
    public String identities() {
        return String.join(
                ",", members.stream().map(each -> each.name + "=" + identity(each)).toList());
    }

    private static String identity(Member member) {
        return key(member).peerId().toString();
    }

    private static IdentityKey key(Member member) {
        try {
            return new IdentityFile(member.identity()).loadOrCreate();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// {@return the private key of a node}
    public IdentityKey key(int number) {
        return key(member(number));
    }

    /// {@return the address at which a node listens for other nodes}
    public InetSocketAddress clusterAddress(int number) {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), member(number).clusterPort);
    }

    /// Determines the ports through which nodes reach each other, for example those of a proxy.
    public interface Links {
        /// {@return the port at which node `from` reaches node `to`, which listens on `port`}
        int port(int from, int to, int port);
    }

    private String memberList(Member reader, Links links) {
        List<String> parts = new ArrayList<>();
        for (Member member : members) {
            int port =
                    member == reader
                            ? member.clusterPort
                            : links.port(number(reader), number(member), member.clusterPort);
            hasProxies |= port != member.clusterPort;
            parts.add(
                    "%s=/ip4/127.0.0.1/tcp/%d/p2p/%s".formatted(member.name, port, identity(member))
                            + (member.zone.isEmpty() ? "" : ";zone=" + member.zone));
        }
        return String.join(",", parts);
    }

    private int number(Member member) {
        return members.indexOf(member) + 1;
    }

    /// Adds a node that joins by gossip.
    ///
    /// @param seed the number of the node that it contacts first
    /// @return its number
    public int addNode(int seed) {
        int number = members.size() + 1;
        Member member = new LocalCluster(folder, number).members.getLast();
        members.add(member);
        gossip(member, member(seed));
        return number;
    }

    /// {@return a cluster in an empty directory, whose nodes are not started yet, and read the
    /// members from a file}
    ///
    /// @param nodes the number of all nodes, including those that [#list] names only later
    /// @param launcher adds settings for all nodes
    public static LocalCluster withMembersFile(
            Path folder, int nodes, UnaryOperator<Node.Launcher> launcher) {
        LocalCluster cluster = new LocalCluster(folder, nodes);
        for (Member member : cluster.members) {
            member.launcher =
                    launcher.apply(
                            member.launcher.with(
                                    "ridgeline.topology.static.members-file",
                                    folder.resolve("members").toString()));
        }
        return cluster;
    }

    /// Replaces the file of members.
    public void list(Integer... numbers) {
        String[] all = memberList(member(1), (_, _, port) -> port).split(",", -1);
        try {
            Path next =
                    Files.write(
                            folder.resolve("members.next"),
                            Stream.of(numbers).map(number -> all[number - 1]).toList());
            Files.move(next, folder.resolve("members"), StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Starts some nodes together, and waits until all running nodes see them as alive.
    public void join(Integer... joining) {
        Stream.of(joining).forEach(this::launch);
        Stream.of(joining).forEach(this::awaitReady);
        List<String> names = Stream.of(joining).map(number -> member(number).name).toList();
        for (Node node : nodes()) {
            Awaitility.await(names + " are alive")
                    .atMost(Duration.ofMinutes(1))
                    .until(() ->
                            node
                                    .admin()
                                    .getStatus(GetStatusRequest.getDefaultInstance())
                                    .getMembersList()
                                    .stream()
                                    .filter(each -> each.getState().equals("alive"))
                                    .map(MemberStatus::getNode)
                                    .toList()
                                    .containsAll(names));
        }
    }

    /// Starts all nodes together, and waits until they are ready.
    public LocalCluster start() {
        numbers().forEach(this::launch);
        numbers().forEach(this::awaitReady);
        return this;
    }

    /// {@return the numbers of the nodes, from 1}
    public List<Integer> numbers() {
        return IntStream.rangeClosed(1, members.size()).boxed().toList();
    }

    /// {@return the client addresses of all nodes, even if they are not running}
    public String addresses() {
        return String.join(",", members.stream().map(each -> "127.0.0.1:" + each.port).toList());
    }

    /// {@return the launcher of a node; changes apply from its next start on}
    public Node.Launcher launcher(int number) {
        return member(number).launcher;
    }

    /// Replaces the launcher of a node, from its next start on.
    public void setLauncher(int number, Node.Launcher launcher) {
        member(number).launcher = launcher;
    }

    /// {@return a running node}
    public Node node(int number) {
        Node node = member(number).node;
        if (node == null) {
            throw new IllegalStateException("n" + number + " does not run");
        }
        return node;
    }

    /// {@return all running nodes}
    public List<Node> nodes() {
        List<Node> running = new ArrayList<>();
        for (Member member : members) {
            if (member.node != null) {
                running.add(member.node);
            }
        }
        return running;
    }

    /// Starts a node without waiting until it is ready.
    public void launch(int number) {
        member(number).launched = member(number).launcher.run();
    }

    /// Starts a node like [#launch], for a test with [Processes].
    public Command.Running launchProcess(int number) {
        launch(number);
        return Objects.requireNonNull(member(number).launched).process();
    }

    /// Waits until a launched node is ready.
    public Node awaitReady(int number) {
        Member member = member(number);
        if (member.launched == null) {
            throw new IllegalStateException("n" + number + " was not launched");
        }
        Node node = member.launcher.await(member.launched, this::isUndisturbed);
        member.node = node;
        return node;
    }

    /// {@return whether the test can have no part in the loss of a quorum}
    private boolean isUndisturbed() {
        return !hasProxies
                && members.stream()
                        .map(member -> member.node)
                        .allMatch(node -> node != null && node.isUndisturbed());
    }

    /// Starts a node, and waits until it is ready.
    public Node restart(int number) {
        launch(number);
        return awaitReady(number);
    }

    /// Kills a node; see [Node#kill].
    public void kill(int number) {
        node(number).kill();
        member(number).node = null;
    }

    /// Stops a node in order.
    public Outcome terminate(int number) {
        Outcome outcome = node(number).terminate();
        member(number).node = null;
        return outcome;
    }

    /// Pauses a node with SIGSTOP.
    public void pause(int number) {
        node(number).signal("STOP");
    }

    /// Resumes a paused node.
    public void resume(int number) {
        node(number).signal("CONT");
    }

    /// {@return whether `libfaketime` is installed, which [#shiftClock] needs}
    public static boolean canShiftClocks() {
        return Files.exists(FAKE_TIME);
    }

    /// Shifts the clock of a stopped node, from its next start on.
    public void shiftClock(int number, int seconds) {
        member(number)
                .launcher
                .environment("LD_PRELOAD", FAKE_TIME.toString())
                .environment("FAKETIME", "%+ds".formatted(seconds))
                .environment("FAKETIME_DONT_FAKE_MONOTONIC", "1")
                // Turns off a workaround of libfaketime that makes every timed wait of the JVM
                // return at once, so that idle threads would use all processors.
                .environment("FAKETIME_FORCE_MONOTONIC_FIX", "0");
    }

    /// Deletes the data of a stopped node, but not its identity.
    public void wipe(int number) {
        try {
            TestEnvironment.delete(member(number).data());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// {@return the directory that contains only the data of a node, so that another file system
    /// can be mounted there}
    public Path disk(int number) {
        return member(number).disk();
    }

    /// {@return the status that a node reports}
    public GetStatusResponse status(int number) {
        return node(number).admin().getStatus(GetStatusRequest.getDefaultInstance());
    }

    /// {@return the partitions of which a node has a replica}
    public SortedSet<Integer> partitionsOf(int number) {
        SortedSet<Integer> partitionsOf = new TreeSet<>();
        status(number).getPartitionsList().forEach(each -> partitionsOf.add(each.getPartition()));
        return partitionsOf;
    }

    /// {@return the epoch of each partition, as the first node knows it}
    public SortedMap<Integer, Long> epochs() {
        SortedMap<Integer, Long> epochs = new TreeMap<>();
        for (PartitionStatus each : status(1).getPartitionsList()) {
            epochs.put(each.getPartition(), each.getEpoch());
        }
        return epochs;
    }

    /// {@return the coordinator of each partition on a node, as this node sees it; 0 if there is
    /// none}
    public SortedMap<Integer, Integer> coordinators(int asked) {
        SortedMap<Integer, Integer> all = new TreeMap<>();
        for (PartitionStatus each : status(asked).getPartitionsList()) {
            String name = each.getCoordinator();
            all.put(
                    each.getPartition(),
                    name.isEmpty() ? 0 : Integer.parseInt(name.substring("n".length())));
        }
        return all;
    }

    /// {@return the number of a running node}
    public int anyRunning() {
        return numbers().stream()
                .filter(number -> member(number).node != null)
                .findFirst()
                .orElseThrow();
    }

    /// Repeats a test until it passes, and ignores its exceptions. Prints the logs on a timeout.
    public void eventually(Duration patience, ThrowingRunnable test) {
        logOnFailure(() ->
                Awaitility.await()
                        .atMost(patience)
                        .pollInterval(Duration.ofMillis(250))
                        .ignoreExceptions()
                        .untilAsserted(test));
    }

    /// Runs a test, and prints the logs of all nodes if it fails.
    public void logOnFailure(Runnable test) {
        try {
            test.run();
        } catch (RuntimeException | AssertionError e) {
            System.err.println(logs());
            throw e;
        }
    }

    /// {@return the coordinator of a partition, after waiting for one if necessary} A node whose
    /// disk or database is stalled cannot tell, and is asked again.
    public int coordinatorOf(int partition) {
        return Awaitility.await("a coordinator")
                .atMost(Duration.ofMinutes(1))
                .ignoreExceptionsInstanceOf(StatusRuntimeException.class)
                .until(
                        () -> coordinators(anyRunning()).getOrDefault(partition, 0),
                        number -> number > 0);
    }

    private Member member(int number) {
        return members.get(number - 1);
    }

    /// {@return the logs of all nodes since their last start}
    public String logs() {
        StringBuilder all = new StringBuilder();
        for (Member member : members) {
            if (member.launched != null) {
                all.append("==== ").append(member.name).append('\n').append(member.launched.log());
            }
        }
        return all.toString();
    }

    @Override
    public void close() {
        for (Member member : members) {
            if (member.node != null) {
                member.node.close();
                member.node = null;
            } else if (member.launched != null) {
                member.launched.kill();
            }
        }
    }
}
