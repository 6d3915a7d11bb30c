package io.ridgeline.testkit.internal;

import java.io.Closeable;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import javax.management.JMException;
import javax.management.MBeanServer;
import javax.management.ObjectName;
import javax.management.StandardMBean;
import org.jspecify.annotations.Nullable;

/// The node of Quarkus's Dev Service. The extension creates this class by reflection, if the
/// application has the test kit.
///
/// Quarkus loads the test kit once for its build and once for the application. The two copies meet
/// in the JVM's MBean server, where the node is registered under its address.
public final class DevService implements Supplier<String>, Closeable {
    private static final MBeanServer REGISTRY = ManagementFactory.getPlatformMBeanServer();

    private final Cluster cluster;

    /// Starts a node.
    ///
    /// @param folder keeps the data between runs; null for a temporary one
    public DevService(@Nullable Path folder, Map<String, String> settings) throws JMException {
        cluster = Cluster.create(Hosts.shared(), 1, folder, settings);
        Supplier<List<Object>> parts =
                () ->
                        List.of(
                                cluster.calls(),
                                cluster.folder(),
                                cluster.isTemporary(),
                                cluster.settings());
        try {
            cluster.start(cluster.nodes(), Duration.ZERO);
            REGISTRY.registerMBean(new StandardMBean(parts, Supplier.class), nameOf(get()));
        } catch (JMException | RuntimeException e) {
            cluster.close();
            throw e;
        }
    }

    /// {@return the node of the Dev Service at an address, if there is one}
    @SuppressWarnings("unchecked")
    public static Optional<Cluster> find(String servers) {
        try {
            if (!REGISTRY.isRegistered(nameOf(servers))) {
                return Optional.empty();
            }
            List<Object> parts =
                    (List<Object>)
                            REGISTRY.invoke(nameOf(servers), "get", new Object[0], new String[0]);
            return Optional.of(
                    new Cluster(
                            (BiFunction<String, Object[], @Nullable Object>) parts.get(0),
                            (Path) parts.get(1),
                            (Boolean) parts.get(2),
                            (List<Map<String, String>>) parts.get(3),
                            List.of()));
        } catch (JMException e) {
            throw new IllegalStateException("cannot reach the Dev Service of Ridgeline", e);
        }
    }

    private static ObjectName nameOf(String servers) throws JMException {
        return new ObjectName("io.ridgeline.testkit", "servers", ObjectName.quote(servers));
    }

    /// {@return the address for a client}
    @Override
    public String get() {
        return cluster.servers();
    }

    @Override
    public void close() {
        try {
            REGISTRY.unregisterMBean(nameOf(get()));
        } catch (JMException e) {
            // It was closed before, and its ports may belong to another node.
            return;
        }
        cluster.close();
    }
}
