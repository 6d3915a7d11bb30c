package io.ridgeline.runtime.read.keys;

import io.ridgeline.runtime.cluster.PeerMessageType;
import io.ridgeline.runtime.context.NodeContext;
import io.ridgeline.runtime.context.PeerRequests;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.codec.ByteReader;
import io.ridgeline.spi.transport.Lane;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/// Finds streams with a partition key in the partitions that this node lacks, and answers such
/// requests of other nodes. It asks every second for the categories of these streams, and looks
/// only for names in those. Thread-safe.
final class RemoteKeyedStreams {
    private static final Duration INTERVAL = Duration.ofSeconds(1);
    private static final Duration TIMEOUT = Duration.ofMillis(500);

    private final NodeContext context;
    private final LocalKeyedStreams local;
    private final NameBits categories = new NameBits(LocalKeyedStreams.CATEGORY_BYTES);

    /// A request is a name, and its answer a list of keys. The empty name asks for the categories.
    private final PeerRequests<ByteBuffer> requests;

    /// The nodes that have answered the last request for categories.
    private final Set<NodeId> answering = ConcurrentHashMap.newKeySet();

    RemoteKeyedStreams(NodeContext context, LocalKeyedStreams local) {
        this.context = context;
        this.local = local;
        requests =
                new PeerRequests<>(
                        context,
                        PeerMessageType.STREAM_KEYS,
                        Lane.CONTROL,
                        this::onRequest,
                        (_, in) -> ByteBuffer.allocate(in.remaining()).put(in.rest()).flip());
        context.threads().timer("keyed-categories").repeat(INTERVAL, INTERVAL, this::poll);
    }

    private PeerRequests.Answer onRequest(ByteReader in) {
        String stream = in.string();
        return out -> {
            if (stream.isEmpty()) {
                local.categories().write(out);
            } else {
                out.strings(local.mayHave(stream) ? local.keysOf(stream) : List.of());
            }
            return true;
        };
    }

    private void poll() {
        Set<NodeId> others = new HashSet<>();
        if (context.hasPartitions() && !context.partitions().areAllHere()) {
            context.partitions().all().stream()
                    .filter(each -> !each.servesReads())
                    .forEach(each -> others.addAll(each.replicas()));
            others.removeIf(node -> !context.peerMessages().knowsNewTypes(node));
        }
        answering.retainAll(others);
        for (NodeId node : others) {
            CompletableFuture<?> _ =
                    requests.ask(node, TIMEOUT, out -> out.string(""))
                            .thenAccept(answer -> categories.addAll(new ByteReader(answer)))
                            .handle((_, failure) ->
                                    failure == null ? answering.add(node) : answering.remove(node));
        }
    }

    /// {@return false if no such stream is known in the category of a name} Does not block.
    boolean mayHave(String stream) {
        return !answering.isEmpty() && categories.contains(NameBits.ofCategory(stream));
    }

    /// {@return some keys that a stream has, other than its name} Blocks for a moment, and leaves
    /// out the nodes that do not answer.
    List<String> keysOf(String stream) {
        List<CompletableFuture<List<String>>> answers =
                answering.stream()
                        .map(node ->
                                requests.ask(node, TIMEOUT, out -> out.string(stream))
                                        .thenApply(answer -> new ByteReader(answer).strings())
                                        .exceptionally(_ -> {
                                            answering.remove(node);
                                            return List.of();
                                        }))
                        .toList();
        return answers.stream()
                .flatMap(answer -> answer.join().stream())
                .distinct()
                .sorted()
                .limit(LocalKeyedStreams.KEYS_MAX)
                .toList();
    }
}
