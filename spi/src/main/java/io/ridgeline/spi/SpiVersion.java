package io.ridgeline.spi;

/// The version of the plugin contracts. The server refuses to start with a provider for another
/// major version.
public final class SpiVersion {
    /// Rises when providers for the previous version could fail.
    public static final int MAJOR = 2;

    /// Rises when something was added that existing providers do not need.
    public static final int MINOR = 4;

    private SpiVersion() {}
}
