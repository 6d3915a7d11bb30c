package io.ridgeline.runtime.schema;

import com.google.protobuf.ByteString;
import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.engine.request.AppendResult;
import io.ridgeline.engine.request.ExecuteTransaction;
import io.ridgeline.engine.request.Expectation;
import io.ridgeline.engine.request.StreamCondition;
import io.ridgeline.runtime.access.InternalStreams;
import io.ridgeline.runtime.read.InternalStreamReader;
import io.ridgeline.runtime.read.ReadService;
import io.ridgeline.runtime.refusal.AppendRefusals;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.runtime.shard.PartitionTable;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.codec.ByteReader;
import io.ridgeline.spi.codec.ByteWriter;
import io.ridgeline.spi.event.NewEvent;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Transaction;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Supplier;

/// The stream `$schemas`, which any node can read and append to. Thread-safe; all methods but
/// [#onMessage] block.
///
/// A node without a working replica asks the others. A message is: u8
/// [SchemaRegistry#MESSAGE_KIND]; u8 0 for a request, 1 for a page or 2 for a refusal; u64 id of
/// the request; then the request, the page, or the reason as a string.
final class RegistryStream {
    static final StreamKey KEY = new StreamKey(InternalStreams.SCHEMAS, InternalStreams.SCHEMAS);

    private static final int REQUEST = 0;
    private static final int PAGE = 1;
    private static final int REFUSAL = 2;
    private static final int PAGE_BYTES = 256 << 10;
    private static final int ANSWERS_MAX = 16;
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(1);
    private static final long ANSWER_TIMEOUT_MILLIS = 1_500;
    private static final long APPEND_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final NodeId self;
    private final Supplier<PartitionTable> partitions;
    private final ReadService reads;
    private final BiPredicate<NodeId, ByteBuffer> sender;
    private final Function<NodeId, String> addresses;
    private final Map<Long, CompletableFuture<RegistryPage>> awaited = new ConcurrentHashMap<>();
    private final Semaphore answering = new Semaphore(ANSWERS_MAX);

    /// Asked first, so that a node that hangs delays only one read.
    private volatile NodeId lastSource;

    RegistryStream(
            NodeId self,
            Supplier<PartitionTable> partitions,
            ReadService reads,
            BiPredicate<NodeId, ByteBuffer> sender,
            Function<NodeId, String> addresses) {
        this.self = self;
        this.partitions = partitions;
        this.reads = reads;
        this.sender = sender;
        this.addresses = addresses;
        lastSource = self;
    }

    private Partition partition() {
        return partitions.get().ofKey(KEY.partitionKey());
    }

    /// @throws RefusedException if no replica answers
    RegistryPage read(RegistryPage.Request request) {
        Partition partition = partition();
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
        long id = ThreadLocalRandom.current().nextLong();
        CompletableFuture<RegistryPage> answer = new CompletableFuture<>();
        awaited.put(id, answer);
        try {
            ByteWriter out = header(REQUEST, id);
            request.encode(out);
            if (!sender.test(node, out.finish())) {
                throw notReady("not connected");
            }
            return answer.orTimeout(ANSWER_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS).join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RefusedException refused
                    ? refused
                    : notReady("no answer");
        } finally {
            awaited.remove(id);
        }
    }

    /// Handles a request or an answer, without blocking.
    void onMessage(NodeId from, ByteBuffer message) {
        ByteReader in = new ByteReader(message);
        in.skip(1);
        int type = in.u8();
        long id = in.u64();
        CompletableFuture<RegistryPage> answer = awaited.get(id);
        if (type == REQUEST) {
            RegistryPage.Request request = RegistryPage.Request.decode(in);
            if (answering.tryAcquire()) {
                Thread.ofPlatform()
                        .daemon()
                        .name("ridgeline-schema-reader")
                        .start(() -> answer(from, id, request));
            }
        } else if (type == PAGE && answer != null) {
            answer.complete(RegistryPage.decode(in));
        } else if (type == REFUSAL && answer != null) {
            answer.completeExceptionally(notReady(in.string()));
        }
    }

    private void answer(NodeId to, long id, RegistryPage.Request request) {
        ByteWriter out = header(PAGE, id);
        try {
            readHere(request).encode(out);
        } catch (RefusedException e) {
            out = header(REFUSAL, id);
            out.string(e.refusal().message());
        } finally {
            answering.release();
        }
        boolean _ = sender.test(to, out.finish());
    }

    private static ByteWriter header(int type, long id) {
        ByteWriter out = new ByteWriter(64);
        out.u8(SchemaRegistry.MESSAGE_KIND);
        out.u8(type);
        out.u64(id);
        return out;
    }

    /// Appends an event with a version.
    ///
    /// @return false if another event has that version
    /// @throws RefusedException if it fails, or if its outcome is unknown
    boolean append(long version, String type, ByteString data) {
        NewEvent event =
                new NewEvent(
                        UUID.randomUUID(),
                        KEY.stream(),
                        type,
                        "application/x-protobuf",
                        TimeUnit.MILLISECONDS.toMicros(System.currentTimeMillis()),
                        0,
                        List.of(),
                        ByteBuffer.allocate(0),
                        data.asReadOnlyByteBuffer());
        Expectation expected =
                version == 0
                        ? new Expectation.NoStream()
                        : new Expectation.ExactVersion(version - 1);
        Partition partition = partition();
        CompletableFuture<AppendResult> answer = new CompletableFuture<>();
        ExecuteTransaction request =
                new ExecuteTransaction(
                        partition.id(),
                        Transaction.of(KEY.partitionKey(), List.of(event)),
                        List.of(new StreamCondition(KEY, expected)),
                        System.nanoTime() + APPEND_TIMEOUT_NANOS,
                        0,
                        List.of(),
                        answer::complete);
        partition.loop().submit((shard, now) -> shard.onExecute(request, now));
        // The engine answers by the deadline, unless its disk is stalled.
        AppendResult stalled =
                new AppendResult.Indeterminate(
                        partition.id(), AppendResult.Indeterminate.Cause.TIMEOUT);
        AppendResult result =
                answer.completeOnTimeout(stalled, 2 * APPEND_TIMEOUT_NANOS, TimeUnit.NANOSECONDS)
                        .join();
        if (result instanceof AppendResult.Appended
                || result instanceof AppendResult.VersionConflict) {
            return result instanceof AppendResult.Appended;
        }
        throw new RefusedException(
                result instanceof AppendResult.Indeterminate
                        ? Refusal.of(
                                ErrorCode.INDETERMINATE,
                                "it is unknown whether the schema registry was changed; repeat the request")
                        : AppendRefusals.of(result, addresses));
    }

    private static RefusedException notReady(String reason) {
        return new RefusedException(Refusal.of(ErrorCode.NOT_READY, reason));
    }
}
