package io.ridgeline.engine.shard;

import io.ridgeline.engine.context.Ports;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// The node's ceiling as far as this shard knows it to be durable, and the replicas that wait for a
/// higher one (O8).
final class Ceiling {
    private final Ports ports;
    private final Map<HostedReplica, Long> waiting = new LinkedHashMap<>();
    private long saved;

    Ceiling(Ports ports, long saved) {
        this.ports = ports;
        this.saved = saved;
    }

    long saved() {
        return saved;
    }

    void raise(long time, HostedReplica hosted) {
        waiting.put(hosted, time);
        ports.saveCeiling(time);
    }

    void onSaved(long time) {
        saved = Math.max(saved, time);
        List<HostedReplica> told = new ArrayList<>();
        waiting.forEach((hosted, needed) -> {
            if (needed <= saved) {
                told.add(hosted);
            }
        });
        told.forEach(waiting::remove);
        if (!waiting.isEmpty()) {
            // This save had begun before the others were asked for.
            ports.saveCeiling(Collections.max(waiting.values()));
        }
        told.forEach(hosted -> hosted.call(replica -> replica.role().onCeilingSaved()));
    }
}
