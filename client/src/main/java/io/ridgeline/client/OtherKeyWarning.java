package io.ridgeline.client;

import java.time.Duration;
import java.util.List;

/// Warns if a stream that was loaded as empty has events under another partition key, which usually
/// means that the caller has forgotten the key. The search asks all partitions, so it runs in the
/// background, and for one load in a minute. Thread-safe.
final class OtherKeyWarning {
    private static final System.Logger LOG = System.getLogger(Aggregates.class.getName());

    private final RidgelineClient client;
    private final Cooldown searches;

    /// Whether the user may not list streams. Each further attempt would be logged by a node.
    private volatile boolean isDenied;

    OtherKeyWarning(RidgelineClient client) {
        this.client = client;
        searches = new Cooldown(client, Duration.ofMinutes(1));
    }

    /// @param stream has no events under the key that equals its name
    void check(String stream) {
        if (!isDenied && searches.tryStart()) {
            Thread search = new Thread(() -> search(stream), "ridgeline-client-keys");
            search.setDaemon(true);
            search.start();
        }
    }

    private void search(String stream) {
        List<String> keys;
        try {
            keys =
                    client.streams(stream, "", 3).streams().stream()
                            .filter(found -> found.stream().equals(stream))
                            .map(StreamPage.Summary::partitionKey)
                            .filter(key -> !key.equals(stream))
                            .toList();
        } catch (RidgelineException e) {
            isDenied = e.code() == ErrorCode.PERMISSION_DENIED;
            return;
        }
        if (!keys.isEmpty()) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "stream %s was loaded without a partition key, and is empty, but it has events under the keys %s; pass the key to each call, or set partitionKey on the builder of the aggregates"
                            .formatted(stream, keys));
        }
    }
}
