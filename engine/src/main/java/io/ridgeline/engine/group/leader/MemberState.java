package io.ridgeline.engine.group.leader;

import io.ridgeline.engine.group.Report;
import io.ridgeline.spi.NodeId;
import org.jspecify.annotations.Nullable;

/// A member, as the leader knows it.
public final class MemberState {
    final long session;
    private final String name;

    // From the last report in this term.
    long sequence;
    long sentAtNanos;
    long revision;
    long confirmed;
    long expiresAtNanos;
    @Nullable NodeId node;
    Report.Activity activity = Report.Activity.NONE;

    /// Whether it was idle at its last report, and has not been promised ranges since.
    boolean isIdle;

    MemberState(long session, String name) {
        this.session = session;
        this.name = name;
    }

    /// {@return the name for operators}
    public String name() {
        return name;
    }

    /// {@return the node of its dispatcher; null until it has reported in this term}
    public @Nullable NodeId node() {
        return node;
    }

    /// {@return its work, as of its last report}
    public Report.Activity activity() {
        return activity;
    }
}
