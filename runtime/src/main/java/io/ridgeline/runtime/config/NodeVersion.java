package io.ridgeline.runtime.config;

import io.ridgeline.api.forms.Release;

/// The release that this node runs.
public final class NodeVersion {
    /// The class path resource into which the build writes the version and the commit.
    public static final String RESOURCE = "io/ridgeline/runtime/config/version.txt";

    private static final Release RELEASE = Release.read(NodeVersion.class);

    private NodeVersion() {}

    /// {@return the version and the commit}
    public static Release release() {
        return RELEASE;
    }
}
