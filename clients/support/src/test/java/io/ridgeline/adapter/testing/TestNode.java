package io.ridgeline.adapter.testing;

import io.ridgeline.adapter.local.LocalRidgeline;
import io.ridgeline.testkit.TestStore;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A single node in this JVM, or in a process with `-Dit.processes`.
public final class TestNode implements AutoCloseable {
    private static final String CONVERT_OLD_DATA = "ridgeline.upgrade.convert-old-data";

    private final String servers;
    private final Runnable stop;

    private TestNode(String servers, Runnable stop) {
        this.servers = servers;
        this.stop = stop;
    }

    /// {@return a node that is ready}
    ///
    /// @param folder has its data; null for a temporary one
    public static TestNode start(@Nullable Path folder) {
        if (Boolean.getBoolean("it.processes")) {
            LocalRidgeline process =
                    LocalRidgeline.builder()
                            .folder(folder)
                            .settings(Map.of(CONVERT_OLD_DATA, "true"))
                            .start();
            return new TestNode(process.servers(), process::close);
        }
        TestStore store =
                TestStore.builder().folder(folder).setting(CONVERT_OLD_DATA, "true").start();
        return new TestNode(store.servers(), store::close);
    }

    public String servers() {
        return servers;
    }

    @Override
    public void close() {
        stop.run();
    }
}
