package io.ridgeline.runtime.schema;

import com.google.protobuf.ByteString;
import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.engine.Protocol;
import io.ridgeline.runtime.access.InternalStreams;
import io.ridgeline.runtime.cluster.PeerMessageType;
import io.ridgeline.runtime.context.NodeContext;
import io.ridgeline.runtime.context.PeerRequests;
import io.ridgeline.runtime.read.InternalStreamReader;
import io.ridgeline.runtime.read.ReadService;
import io.ridgeline.runtime.read.ReadSnapshot;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.register.Register;
import io.ridgeline.runtime.register.Stamp;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.codec.ByteReader;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.transport.Lane;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/// The stream `$schemas`, which any node can read and append to. A node without a working replica
/// asks the others. Thread-safe; all methods block.
final class RegistryStream {
    static final StreamKey KEY = new StreamKey(InternalStreams.SCHEMAS, InternalStreams.SCHEMAS);

    private static final int PAGE_BYTES = 256 << 10;
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration ANSWER_TIMEOUT = Duration.ofMillis(1_500);

    private final Register register;
    private final NodeId self;
    private final ReadService reads;
    private final Runnable onAnnounced;
    private final PeerRequests<RegistryPage> requests;

    /// Asked first, so that a node that hangs delays only one read.
    private volatile NodeId lastSource;

    /// Whether another node has answered that the upgrade is finished.
    private volatile boolean isFinishedElsewhere;

    /// @param onAnnounced loads a change that another node has [announced][#announce]; may block
    RegistryStream(NodeContext context, ReadService reads, Runnable onAnnounced) {
        this.onAnnounced = onAnnounced;
        register =
                new Register(
                        context,
                        KEY,
                        "application/x-protobuf",
                        Refusal.of(
                                ErrorCode.INDETERMINATE,
                                "it is unknown whether the schema registry was changed; repeat the request"));
        this.self = context.self();
        this.reads = reads;
        lastSource = self;
        requests =
                new PeerRequests<>(
                        context,
                        PeerMessageType.SCHEMAS,
                        Lane.BULK,
                        this::onRequest,
                        (_, in) -> decodeAnswer(in));
    }

    /// {@return whether no node can go back to a release that does not enforce schemas by default}
    /// Does not block.
    boolean isUpgradeFinished() {
        return isFinishedElsewhere
                || (register.context().hasPartitions()
                        && register.partition().published().logVersion()
                                >= Protocol.ENFORCED_SCHEMAS);
    }

    /// Has the other nodes load a change, and waits for those that answer. The rest find it when
    /// they poll.
    void announce(RegistryState changed) {
        CompletableFuture.allOf(
                        register.context().partitions().all().stream()
                                .flatMap(partition -> partition.replicas().stream())
                                .distinct()
                                .filter(node -> !node.equals(self))
                                .map(node ->
                                        requests.ask(
                                                node,
                                                ANSWER_TIMEOUT,
                                                out -> {
                                                    changed.next(false).encode(out);
                                                    out.u8(1);
                                                }))
                                .toArray(CompletableFuture[]::new))
                .exceptionally(_ -> null)
                .join();
    }

    /// {@return its end, with every change that was acknowledged before}
    Register.Head head() {
        return register.head(new ReadSnapshot(reads).of(KEY));
    }

    /// {@return whether this node coordinates the stream, and knows that it is damaged}
    boolean isDamagedHere() {
        return self.equals(register.partition().coordinator())
                && register.head(InternalStreamReader.local(reads, KEY)).isDamaged();
    }

    /// @throws RefusedException if no replica answers
    RegistryPage read(RegistryPage.Request request) {
        Partition partition = register.partition();
        List<NodeId> sources = new ArrayList<>(partition.replicas());
        NodeId preferred = partition.servesReads() ? self : lastSource;
        if (sources.remove(preferred) || partition.servesReads()) {
            sources.addFirst(preferred);
        }
        List<String> reasons = new ArrayList<>();
        for (NodeId source : sources) {
            try {
                RegistryPage page = source.equals(self) ? readHere(request) : ask(source, request);
                lastSource = source;
                return page;
            } catch (RefusedException e) {
                reasons.add(source + ": " + e.getMessage());
            }
        }
        throw notReady(
                "cannot read the schema registry in partition %s (%s); try again, or see 'ridgeline status'"
                        .formatted(partition.id(), String.join("; ", reasons)));
    }

    private RegistryPage readHere(RegistryPage.Request request) {

        InternalStreamReader reader =
                request.isLinearizable()
                        ? InternalStreamReader.linearizable(reads, KEY, READ_TIMEOUT)
                        : InternalStreamReader.local(reads, KEY);
        boolean restarts =
                request.nextVersion() > 0
                        && reader.read(request.nextVersion() - 1, 1).stream()
                                .noneMatch(event -> event.id().equals(request.lastId()));
        return new RegistryPage(
                restarts, reader.read(restarts ? 0 : request.nextVersion(), PAGE_BYTES));
    }

    private RegistryPage ask(NodeId node, RegistryPage.Request request) {
        try {
            return requests.ask(node, ANSWER_TIMEOUT, request::encode).join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RefusedException refused
                    ? refused
                    : notReady("no answer");
        }
    }

    /// A request may be followed by a flag that makes it an announcement, and an answer by one for
    /// [#isUpgradeFinished]. Release 0.5.0 sends neither, and ignores both.
    private PeerRequests.Answer onRequest(ByteReader in) {
        RegistryPage.Request request = RegistryPage.Request.decode(in);
        boolean isAnnouncement = in.remaining() > 0 && in.flag();
        return out -> {
            if (isAnnouncement) {
                onAnnounced.run();
            }
            (isAnnouncement ? new RegistryPage(false, List.of()) : readHere(request)).encode(out);
            out.u8(isUpgradeFinished() ? 1 : 0);
            return true;
        };
    }

    private RegistryPage decodeAnswer(ByteReader in) {
        RegistryPage page = RegistryPage.decode(in);
        if (in.remaining() > 0 && in.flag()) {
            isFinishedElsewhere = true;
        }
        return page;
    }

    /// Appends an event with a version.
    ///
    /// @return false if another event has that version
    /// @throws RefusedException if it fails, or if its outcome is unknown
    boolean append(long version, String type, ByteString data, Stamp stamp) {
        return register.append(version, type, data.asReadOnlyByteBuffer(), stamp);
    }

    private static RefusedException notReady(String reason) {
        return RefusedException.of(ErrorCode.NOT_READY, reason);
    }
}
