package io.ridgeline.engine.coordinator;

import io.ridgeline.engine.context.EngineEvent;
import io.ridgeline.engine.context.FailureDetector;
import io.ridgeline.engine.context.ReplicaContext;
import io.ridgeline.engine.log.ReplicaLog;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.ProtocolVersions;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Lets the log use a newer version, once all members speak it and nobody needs to go back to an
/// earlier release (V2).
///
/// That is when the operator says so, or after a delay. A log that is older than all supported
/// versions is raised at once if the operator has agreed, since no node that needs its version can
/// take part (V4).
public final class LogVersionUpgrade {
    private final ReplicaLog log;
    private final ReplicaContext context;
    private final FailureDetector detector;
    private final ConfigurationChanges changes;
    private long dueAt = Long.MAX_VALUE;

    /// @param detector knows the versions of the members
    public LogVersionUpgrade(
            ReplicaLog log,
            ReplicaContext context,
            FailureDetector detector,
            ConfigurationChanges changes) {
        this.log = log;
        this.context = context;
        this.detector = detector;
        this.changes = changes;
    }

    /// {@return the newest version that this node speaks}
    public int newest() {
        return context.settings().versions().max();
    }

    private boolean isDone() {
        return log.memberships().latest().logVersion() >= newest();
    }

    /// {@return the members that are silent, or whose latest incarnation does not speak the newest
    /// version}
    public List<NodeId> blocking() {
        return log.memberships().nodes().stream().filter(node -> !isReady(node)).toList();
    }

    private boolean isReady(NodeId node) {
        @Nullable ProtocolVersions versions = detector.versionsOf(node);
        return detector.isAlive(node) && versions != null && versions.max() >= newest();
    }

    /// Looks again, after nodes, the configuration or the time have changed.
    public void review() {
        if (log.replicas().isOutdated()) {
            raiseOutdated();
            return;
        }
        long delayNanos = context.timings().finishUpgradeNanos();
        if (delayNanos == Long.MAX_VALUE
                || log.memberships().isEmpty()
                || isDone()
                || !blocking().isEmpty()) {
            dueAt = Long.MAX_VALUE;
            return;
        }
        if (dueAt == Long.MAX_VALUE) {
            dueAt = context.now() + delayNanos;
        }
        if (context.now() < dueAt) {
            context.wakeBy(dueAt);
        } else if (changes.isAllowed()) {
            propose(newest());
        }
    }

    private void raiseOutdated() {
        if (log.replicas().awaitsConsent()) {
            return;
        }
        if (changes.isIdle()) {
            propose(context.settings().versions().min());
        }
        // The disk may be full.
        context.wakeBy(context.now() + context.timings().heartbeatNanos());
    }

    private void propose(int version) {
        changes.propose(
                log.memberships().latest().withLogVersion(version),
                new EngineEvent.LogVersionRaised(context.partition(), version));
    }
}
