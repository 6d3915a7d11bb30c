package io.ridgeline.engine.shard;

import io.ridgeline.engine.context.Ports;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// The node's ceiling as far as this shard knows it to be durable, and the replicas that wait for a
/// higher one (O8).
final class Ceiling {
    private final Ports ports;
    private final Set<HostedReplica> waiting = new LinkedHashSet<>();
    private long saved;

    Ceiling(Ports ports, long saved) {
        this.ports = ports;
        this.saved = saved;
    }

    long saved() {
        return saved;
    }

    void raise(long time, HostedReplica hosted) {
        waiting.add(hosted);
        ports.saveCeiling(time);
    }

    void onSaved(long time) {
        saved = Math.max(saved, time);
        List<HostedReplica> told = new ArrayList<>(waiting);
        waiting.clear();
        told.forEach(hosted -> hosted.call(replica -> replica.role().onCeilingSaved()));
    }
}
