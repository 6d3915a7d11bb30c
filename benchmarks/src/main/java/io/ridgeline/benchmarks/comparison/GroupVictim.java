package io.ridgeline.benchmarks.comparison;

import io.ridgeline.client.RidgelineClient;

/// A member of a group in a process of its own, which a benchmark kills or freezes.
public final class GroupVictim {
    private GroupVictim() {}

    /// Runs until the process ends.
    ///
    /// @param arguments the servers, and the group
    public static void main(String[] arguments) {
        RidgelineClient.connect(arguments[0]).group(arguments[1]).start(_ -> {}).done().join();
    }
}
