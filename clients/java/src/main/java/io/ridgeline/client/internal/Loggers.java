package io.ridgeline.client.internal;

/// The loggers of the client's features. Each is named after the class that users call.
public final class Loggers {
    public static final System.Logger AGGREGATES =
            System.getLogger("io.ridgeline.client.Aggregates");
    public static final System.Logger PROCESSES =
            System.getLogger("io.ridgeline.client.process.ProcessRunner");
    public static final System.Logger PROJECTIONS =
            System.getLogger("io.ridgeline.client.projection.ReadModel");

    private Loggers() {}
}
