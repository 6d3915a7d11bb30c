package io.ridgeline.embedded;

import io.ridgeline.runtime.node.service.ListenPorts;
import io.ridgeline.transport.libp2p.identity.IdentityFile;
import io.smallrye.faulttolerance.api.Guard;
import io.smallrye.faulttolerance.standalone.StandaloneFaultTolerance;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Runs the nodes of a test kit, which is in another class loader or process. So the methods have
/// only serializable types of the JDK, and are called by name. The test kit's interface `NodeHost`
/// documents them. Thread-safe.
public final class NodeHost implements BiFunction<String, Object[], @Nullable Object> {
    private static final String LOOPBACK = "127.0.0.1";

    private final Map<String, EmbeddedNode> nodes = new ConcurrentHashMap<>();

    /// Creates the only host of its class loader.
    public NodeHost() {
        // The first use of a guard starts one timer thread for all nodes. Its creator must be a
        // daemon, or it would keep the JVM alive.
        ExecutorService tasks = Executors.newVirtualThreadPerTaskExecutor();
        StandaloneFaultTolerance.configure(() -> tasks);
        CompletableFuture.runAsync(NodeHost::useGuard, tasks).join();
    }

    private static void useGuard() {
        Thread.currentThread().setContextClassLoader(NodeHost.class.getClassLoader());
        boolean _ = Guard.create().build().get(() -> true, Boolean.class);
    }

    /// Calls a method of this class, with the class loader of the nodes.
    ///
    /// @throws IllegalStateException if it fails, with the message of the cause
    @Override
    public @Nullable Object apply(String name, Object[] arguments) {
        Method method =
                Stream.of(NodeHost.class.getDeclaredMethods())
                        .filter(each -> each.getName().equals(name))
                        .findFirst()
                        .orElseThrow(() -> new IllegalStateException("no such method: " + name));
        Thread thread = Thread.currentThread();
        ClassLoader callers = thread.getContextClassLoader();
        thread.setContextClassLoader(NodeHost.class.getClassLoader());
        try {
            return method.invoke(this, arguments);
        } catch (InvocationTargetException e) {
            Throwable cause = e.getCause() == null ? e : e.getCause();
            throw new IllegalStateException(
                    cause.getMessage() == null ? cause.toString() : cause.getMessage(), cause);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        } finally {
            thread.setContextClassLoader(callers);
        }
    }

    int reservePort() throws IOException {
        return ListenPorts.reserve(LOOPBACK, 0, "the loopback interface");
    }

    void releasePort(int port) {
        ListenPorts.release(port);
    }

    String identity(String file) throws IOException {
        return new IdentityFile(Path.of(file)).loadOrCreate().peerId().toString();
    }

    boolean needsServer(String key) {
        return EmbeddedSettings.needsServer(key);
    }

    void start(String id, Map<String, String> settings, String logFile, Duration lead)
            throws IOException {
        nodes.put(id, EmbeddedNode.start(settings, Path.of(logFile), lead));
    }

    boolean isRunning(String id) {
        return nodes.containsKey(id);
    }

    boolean isReady(String id) {
        return node(id).isReady();
    }

    void setLead(String id, Duration lead) {
        node(id).setLead(lead);
    }

    boolean hasReached(String id, Instant time) {
        return node(id).hasReached(time);
    }

    boolean runDueWork(String id) {
        return node(id).runDueWork();
    }

    void stop(String id) {
        Optional.ofNullable(nodes.remove(id)).ifPresent(EmbeddedNode::stop);
    }

    void crash(String id) {
        Optional.ofNullable(nodes.remove(id)).ifPresent(EmbeddedNode::crash);
    }

    private EmbeddedNode node(String id) {
        EmbeddedNode node = nodes.get(id);
        if (node == null) {
            throw new IllegalStateException("the node does not run");
        }
        return node;
    }
}
