package io.ridgeline.topology.fixed;

import io.ridgeline.spi.config.ConfigurationException;
import io.ridgeline.spi.topology.ClusterView;
import io.ridgeline.spi.topology.Member;
import io.ridgeline.spi.topology.Topology;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Members from a file that is read again every second, so that nodes can be added without a
/// restart. While the file is not valid, the previous members stay.
final class FileTopology implements Topology {
    private static final System.Logger LOG = System.getLogger(FileTopology.class.getName());

    private final Supplier<ClusterView> file;
    private final List<Consumer<ClusterView>> listeners = new CopyOnWriteArrayList<>();
    private final ScheduledExecutorService timer =
            Executors.newSingleThreadScheduledExecutor(
                    Thread.ofPlatform().daemon().name("ridgeline-members").factory());
    private volatile ClusterView view;
    private String lastFailure = "";

    /// @param file reads the file, or throws [ConfigurationException]
    FileTopology(Supplier<ClusterView> file) {
        this.file = file;
        view = file.get();
        ScheduledFuture<?> _ = timer.scheduleWithFixedDelay(this::reload, 1, 1, TimeUnit.SECONDS);
    }

    /// Reads the file, and tells the listeners if the members have changed.
    synchronized void reload() {
        try {
            ClusterView next = new ClusterView(view.self(), file.get().members(), view.founders());
            lastFailure = "";
            if (!next.equals(view) && !timer.isShutdown()) {
                view = next;
                LOG.log(
                        System.Logger.Level.INFO,
                        "the members are " + next.members().stream().map(Member::node).toList());
                listeners.forEach(listener -> listener.accept(next));
            }
        } catch (ConfigurationException e) {
            String failure = String.valueOf(e.getMessage());
            if (!failure.equals(lastFailure)) {
                lastFailure = failure;
                LOG.log(
                        System.Logger.Level.ERROR,
                        "keeping the previous members until the file is corrected: " + failure);
            }
        }
    }

    @Override
    public ClusterView view() {
        return view;
    }

    @Override
    public void onChange(Consumer<ClusterView> listener) {
        listeners.add(listener);
    }

    @Override
    public synchronized void close() {
        timer.shutdown();
    }
}
