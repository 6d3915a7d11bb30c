package io.ridgeline.client.internal;

import io.grpc.ManagedChannel;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/// A server: its channel, and whether it is usable.
public final class Node {
    /// The time after which an address that led to another cluster is tried again.
    private static final long ELSEWHERE_NANOS = TimeUnit.MINUTES.toNanos(1);

    /// The time for which a node is left alone after the [Watchdog] has ended its calls.
    private static final long SILENCE_NANOS = TimeUnit.SECONDS.toNanos(2);

    /// Longer than a round trip between the zones of one region, and shorter than one between
    /// regions.
    private static final long FAR_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private static final long UNMEASURED = Long.MAX_VALUE;

    final String address;
    final OpenCalls calls;
    public final ManagedChannel channel;
    private volatile int failures;
    private volatile long retryAtNanos;
    private volatile boolean unreachable;
    private volatile String problem = "";
    private volatile boolean isOfAnotherCluster;
    private volatile long elsewhereUntilNanos;
    private volatile boolean isSilent;
    private volatile long silentUntilNanos;
    private volatile boolean isShunned;
    private volatile long shortestTripNanos = UNMEASURED;
    private final AtomicBoolean isSuspected = new AtomicBoolean();

    /// @param calls an interceptor of the channel
    public Node(String address, ManagedChannel channel, OpenCalls calls) {
        this.calls = calls;
        this.address = address;
        this.channel = channel;
    }

    /// Notes that the node refused or lost the connection, or did not answer.
    void failed(long nowNanos, boolean neverConnected, String why) {
        problem = why;
        unreachable = neverConnected;
        // Concurrent failures may be counted once or twice, which only affects the length of a
        // pause.
        int count = failures + 1;
        failures = count;
        retryAtNanos = nowNanos + Backoff.millis(count) * 1_000_000;
    }

    /// Notes that the address leads to another cluster, so that the node is not used for a while.
    public void isOfAnotherCluster(long nowNanos) {
        elsewhereUntilNanos = nowNanos + ELSEWHERE_NANOS;
        isOfAnotherCluster = true;
        problem = address + " belongs to another cluster";
    }

    /// {@return whether the address currently leads to another cluster}
    boolean isElsewhere(long nowNanos) {
        return isOfAnotherCluster && nowNanos - elsewhereUntilNanos < 0;
    }

    /// Notes that the node does not even answer probes, so that requests go elsewhere for a while.
    void beginSilence(long nowNanos) {
        silentUntilNanos = nowNanos + SILENCE_NANOS;
        isSilent = true;
    }

    void endSilence() {
        isSilent = false;
    }

    /// Forgets all problems, and connects anew for the next call.
    void reset() {
        answered();
        isOfAnotherCluster = false;
        isSilent = false;
        isShunned = false;
        channel.enterIdle();
    }

    /// Asks the [NodeSurvey] to check on the node.
    void suspect() {
        isSuspected.set(true);
    }

    /// {@return whether [#suspect] was called since the last call of this method}
    boolean takeSuspicion() {
        return isSuspected.getAndSet(false);
    }

    void setShunned(boolean value) {
        isShunned = value;
    }

    /// {@return whether the node should get requests only as a last resort}
    boolean isShunned() {
        return isShunned;
    }

    /// Notes the time that a probe of the [DistanceSurvey] has taken.
    void noteTrip(long nanos) {
        shortestTripNanos = Math.min(shortestTripNanos, nanos);
    }

    /// {@return whether the node is known to be in the region of this client}
    boolean isNear() {
        return shortestTripNanos < FAR_NANOS;
    }

    /// {@return whether both distances are known, and this node is in a farther region}
    boolean isMuchFartherThan(Node other) {
        long own = shortestTripNanos;
        return own != UNMEASURED && own - other.shortestTripNanos >= FAR_NANOS;
    }

    void answered() {
        if (failures != 0) {
            failures = 0;
            unreachable = false;
        }
    }

    boolean isUsable(long nowNanos) {
        return nanosUntilUsable(nowNanos) == 0;
    }

    long nanosUntilUsable(long nowNanos) {
        long pause = failures == 0 ? 0 : Math.max(0, retryAtNanos - nowNanos);
        if (isSilent) {
            pause = Math.max(pause, silentUntilNanos - nowNanos);
        }
        return isElsewhere(nowNanos) ? Math.max(pause, elsewhereUntilNanos - nowNanos) : pause;
    }

    /// {@return whether its last call got no answer}
    boolean hasFailed() {
        return failures > 0;
    }

    boolean isUnreachable() {
        return failures > 0 && unreachable;
    }

    /// {@return the reason for the last failure}
    String problem() {
        return problem;
    }

    @Override
    public String toString() {
        return address;
    }
}
