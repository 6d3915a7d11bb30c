package io.ridgeline.testkit.internal;

import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/// Runs nodes in a class loader or a process of their own. All methods throw an
/// [IllegalStateException] if they fail. Thread-safe.
///
/// The caller chooses a unique id for each node. The maps must be serializable.
public interface NodeHost {
    /// {@return a host that calls its methods by name}
    static NodeHost of(BiFunction<String, Object[], @Nullable Object> calls) {
        return (NodeHost)
                Proxy.newProxyInstance(
                        NodeHost.class.getClassLoader(),
                        new Class<?>[] {NodeHost.class},
                        (proxy, method, arguments) ->
                                method.getDeclaringClass() == Object.class
                                        ? method.invoke(calls, arguments)
                                        : calls.apply(
                                                method.getName(),
                                                arguments == null ? new Object[0] : arguments));
    }

    /// {@return a port of the loopback interface that the system has chosen} On Linux, no other
    /// program gets it until it is released, even while its node is down.
    int reservePort();

    /// Gives a port back to the system.
    void releasePort(int port);

    /// {@return the peer id of the key in a file, which is created if it is missing}
    String identity(String file);

    /// {@return whether [#start] refuses a key, because only the server supports it}
    boolean needsServer(String key);

    /// Binds the ports of a node, and recovers its data in the background.
    ///
    /// @param settings configuration keys, with both ports
    /// @param logFile receives the log, after that of earlier runs
    /// @param lead the time by which its clock is ahead of the system's
    void start(String id, Map<String, String> settings, String logFile, Duration lead);

    /// {@return whether a node was started, and not stopped or crashed since}
    boolean isRunning(String id);

    /// {@return whether a node serves its partitions} Throws if its start has failed; it must then
    /// still be stopped.
    boolean isReady(String id);

    /// Sets the time by which the clock of a node is ahead of the system's.
    void setLead(String id, Duration lead);

    /// {@return whether a node has heard that the clocks of a majority have reached a time}
    boolean hasReached(String id, Instant time);

    /// Blocks for the work that is due by the clock of a node.
    ///
    /// @return false if another node is in charge of that work, or if it must be tried again
    boolean runDueWork(String id);

    /// Lets a node hand its partitions over, and waits for its end. Idempotent.
    void stop(String id);

    /// Ends a node without a word to clients or other nodes. Idempotent.
    void crash(String id);
}
