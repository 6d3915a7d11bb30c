package io.ridgeline.it.modelbased.cluster;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.admin.Admin;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.it.modelbased.front.CliFront;
import io.ridgeline.it.modelbased.front.Front;
import io.ridgeline.it.modelbased.front.HttpFront;
import io.ridgeline.it.modelbased.front.JavaFront;
import io.ridgeline.it.modelbased.front.KurrentDbFront;
import io.ridgeline.it.modelbased.front.Patience;
import io.ridgeline.it.process.LocalCluster;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A running cluster, and the fronts of its nodes.
public final class Deployment implements AutoCloseable {
    /// A slow machine must not look like a fault: the model needs the outcome of every request.
    private static final Map<String, String> TIMEOUTS =
            Map.of(
                    "timings.detector",
                    "5s",
                    "timings.sync-late",
                    "60s",
                    "timings.takeover",
                    "15s",
                    "timings.transfer",
                    "15s",
                    "timings.read-timeout",
                    "30s",
                    "timings.write-timeout",
                    "60s",
                    "fault-tolerance.append-timeout",
                    "60s",
                    "fault-tolerance.bound-timeout",
                    "10s");

    private final Path folder;
    private final LocalCluster nodes;
    private final Storages storages;
    private final SortedMap<Integer, HttpFront> http = new TreeMap<>();
    private final Map<Integer, KurrentDbFront> kurrentDb = new HashMap<>();
    private @Nullable JavaFront java;

    /// Starts an empty cluster.
    public Deployment(Shape shape, Path folder) {
        this.folder = folder;
        nodes =
                LocalCluster.of(
                        folder,
                        shape.nodes(),
                        launcher -> {
                            TIMEOUTS.forEach(
                                    (key, value) -> launcher.with("ridgeline." + key, value));
                            // A node with a full disk must stay the coordinator, and refuse.
                            return launcher.withoutHandBack()
                                    .withoutHandOver()
                                    .with("ridgeline.partitions", "2")
                                    .with("ridgeline.buckets", "1")
                                    .with("ridgeline.retention.interval", "1s");
                        });
        storages = new Storages(nodes, shape, folder);
        try {
            start(nodes.numbers());
        } catch (RuntimeException | AssertionError e) {
            close();
            throw e;
        }
    }

    public Path folder() {
        return folder;
    }

    public LocalCluster nodes() {
        return nodes;
    }

    public Storages storages() {
        return storages;
    }

    /// {@return the numbers of the nodes that are ready}
    public List<Integer> running() {
        return List.copyOf(http.keySet());
    }

    public JavaFront java() {
        if (java == null) {
            java =
                    new JavaFront(
                            RidgelineClient.builder()
                                    .servers(nodes.addresses())
                                    .timeout(Patience.LIMIT)
                                    .readTimeout(Patience.LIMIT)
                                    .build());
        }
        return java;
    }

    public RidgelineClient client() {
        return java().client();
    }

    /// Drops the Java client, whose session may name events that are about to be lost.
    public void endSession() {
        if (java != null) {
            java.close();
            java = null;
        }
    }

    public CliFront cli() {
        return new CliFront(nodes.addresses(), folder);
    }

    public HttpFront http(int number) {
        return requireNonNull(http.get(number));
    }

    /// {@return all fronts} Those that use a single node use this one.
    public List<Front> fronts(int number) {
        return List.of(
                java(),
                http(number),
                kurrentDb.computeIfAbsent(
                        number, _ -> new KurrentDbFront(nodes.node(number).port())),
                cli());
    }

    public void kill(List<Integer> numbers) {
        numbers.forEach(nodes::kill);
        numbers.forEach(this::closeFronts);
    }

    /// Starts the nodes that are down, and waits until all replicas are up to date.
    public void start(List<Integer> numbers) {
        numbers.forEach(nodes::launch);
        numbers.forEach(this::awaitReady);
        awaitHealthy();
    }

    public void awaitReady(int number) {
        http.put(number, new HttpFront(nodes.awaitReady(number).managementPort()));
    }

    public void awaitHealthy() {
        Patience.eventually(() ->
                assertThat(Admin.of(client()).health().findings())
                        .allMatch(finding -> finding.code().equals("RECOVERED")));
    }

    /// Makes a node the coordinator of all partitions that take writes.
    public void coordinateOn(int number) {
        client().lineage()
                .live()
                .forEach(partition -> Admin.of(client()).transfer(partition, "n" + number));
    }

    private void closeFronts(int number) {
        Stream.of(http.remove(number), kurrentDb.remove(number))
                .filter(Objects::nonNull)
                .forEach(Front::close);
    }

    @Override
    public void close() {
        endSession();
        nodes.close();
        storages.close();
        running().forEach(this::closeFronts);
    }
}
