package io.ridgeline.runtime.rebuild;

import io.ridgeline.engine.context.WantedCopy;
import io.ridgeline.runtime.rebuild.CopyProtocol.Answer;
import io.ridgeline.runtime.rebuild.CopyProtocol.Data;
import io.ridgeline.runtime.rebuild.CopyProtocol.Refused;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.codec.MalformedDataException;
import io.ridgeline.spi.storage.IncomingCopy;
import io.ridgeline.spi.storage.StorageException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jboss.logging.Logger;
import org.jspecify.annotations.Nullable;

/// The copy of one bucket: fetches the images of a source until this node has all of one, and
/// installs that. If no node can be the source, the bucket is left empty. Not thread-safe.
final class BucketCopy {
    private static final Logger LOG = Logger.getLogger(BucketCopy.class);

    /// The time for which a source may send nothing before another one is tried.
    static final Duration PATIENCE = Duration.ofMinutes(1);

    static final Duration RETRY_INTERVAL = Duration.ofMillis(200);
    static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(10);

    /// After a longer round, another one is faster than catching up by entries.
    private static final Duration LAST_ROUND_MAX = Duration.ofSeconds(30);

    private static final int OPTIONAL_ROUNDS_MAX = 4;

    /// A source is given up if so many rounds in a row, over the time of [#PATIENCE], have not come
    /// closer to it.
    private static final int FRUITLESS_ROUNDS_MAX = 20;

    /// The interval at which a round looks whether the layout still wants the copy.
    private static final Duration LAYOUT_INTERVAL = Duration.ofSeconds(2);

    /// The node around a copy. Each method may throw `CancellationException` once it stops.
    interface Host {
        /// {@return what the bucket should get by the present layout}
        WantedCopy wanted();

        /// {@return the answer of a node; empty if it cannot be reached}
        CompletableFuture<Optional<Answer>> askForImage(NodeId node, WantedCopy wanted);

        /// {@return the answer of a node to a request of the storage; empty if it cannot be
        /// reached}
        CompletableFuture<Optional<Answer>> askForPart(NodeId node, ByteBuffer request);

        /// {@return an answer; empty if there is none by a time}
        Optional<Answer> await(CompletableFuture<Optional<Answer>> answer, long deadlineNanos);

        long nanoTime();

        void sleepUntil(long nanos);

        /// {@return the copy into the bucket}
        IncomingCopy receive();

        /// {@return whether clients use this node}
        boolean isInUse();

        CopyPace newPace();

        /// Reports the progress, and the bytes that have arrived since the last call.
        void onProgress(CopyProgress progress, long receivedBytes);
    }

    private enum Round {
        /// The source has sent no image.
        NOT_BEGUN,
        /// It has not sent a part.
        INTERRUPTED,
        /// It has answered all requests, although some files may have changed.
        ENDED
    }

    private record Sent(CompletableFuture<Optional<Answer>> answer, long atNanos) {}

    private final Host host;
    private final int bucket;
    private final Optional<NodeId> earlierSource;
    private final SourceChoice sources;

    private @Nullable IncomingCopy incoming;

    /// @param earlierSource that of an unfinished copy
    /// @param requestedAt the time since which the shard has been waiting
    BucketCopy(Host host, int bucket, Optional<NodeId> earlierSource, long requestedAt) {
        this.host = host;
        this.bucket = bucket;
        this.earlierSource = earlierSource;
        sources = new SourceChoice(host, requestedAt);
    }

    /// Blocks until the bucket has a copy, or is empty.
    ///
    /// @return whether it has a copy
    /// @throws StorageException if the received data cannot be deleted
    boolean run() {
        for (Optional<NodeId> source = earlierSource.or(sources::next);
                source.isPresent();
                source = sources.next()) {
            Optional<String> reason = tryCopy(source.get());
            if (reason.isEmpty()) {
                return true;
            }
            sources.reject(source.get(), reason.get());
            LOG.warnf("cannot copy bucket %d from node %s: %s", bucket, source.get(), reason.get());
        }
        if (incoming != null || earlierSource.isPresent()) {
            incoming().discard();
        }
        if (sources.hasAnyData()) {
            LOG.infof(
                    "copying bucket %d event by event, since no node can send its files: %s",
                    bucket, sources.reasons());
        }
        return false;
    }

    /// {@return why the source is of no use; empty once its copy is installed}
    private Optional<String> tryCopy(NodeId source) {
        try {
            return new Transfer(source).run();
        } catch (StorageException e) {
            if (e.kind() == StorageException.Kind.CLOSED) {
                throw e;
            }
            return Optional.of(String.valueOf(e.getMessage()));
        } catch (MalformedDataException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    private IncomingCopy incoming() {
        if (incoming == null) {
            incoming = host.receive();
        }
        return incoming;
    }

    /// The rounds with one source. Each fetches what one of its images adds.
    private final class Transfer {
        private final NodeId source;
        private final CopyPace pace = host.newPace();

        private long lastPartAt = host.nanoTime();

        /// The reason why no part has arrived since.
        private String obstacle = "it does not answer";

        private int optionalRounds;

        // What was missing after the last round, and the least after any.
        private long lastMissing = Long.MAX_VALUE;
        private long missingMin = Long.MAX_VALUE;

        // The last round that came closer to the source, and the number of rounds since.
        private long fruitfulAt = host.nanoTime();
        private int fruitlessRounds;

        Transfer(NodeId source) {
            this.source = source;
        }

        Optional<String> run() {
            while (host.nanoTime() - lastPartAt < PATIENCE.toNanos()) {
                long beganAt = host.nanoTime();
                WantedCopy wanted = host.wanted();
                if (wanted.partitions().isEmpty()) {
                    return Optional.of("the layout has taken its partitions from this node");
                }
                Round round = runRound(wanted);
                if (round == Round.ENDED) {
                    IncomingCopy copy = incoming();
                    boolean wasLong = host.nanoTime() - beganAt > LAST_ROUND_MAX.toNanos();
                    if (copy.isComplete() && !(wasLong && optionalRounds++ < OPTIONAL_ROUNDS_MAX)) {
                        install(copy);
                        return Optional.empty();
                    }
                }
                if (round != Round.NOT_BEGUN && isHopeless(round)) {
                    return Optional.of(
                            round == Round.ENDED
                                    ? "its files change faster than they arrive"
                                    : obstacle);
                }
                host.sleepUntil(beganAt + RETRY_INTERVAL.toNanos());
            }
            return Optional.of(obstacle);
        }

        private boolean isHopeless(Round round) {
            long missing = incoming().missingBytes();
            // After a restart of the source, several rounds may be needed to compare the files.
            boolean hasResumed = round == Round.INTERRUPTED && missing < lastMissing;
            lastMissing = missing;
            if (incoming().isComplete() || missing < missingMin || hasResumed) {
                missingMin =
                        incoming().isComplete() ? Long.MAX_VALUE : Math.min(missingMin, missing);
                fruitfulAt = host.nanoTime();
                fruitlessRounds = 0;
                return false;
            }
            return ++fruitlessRounds >= FRUITLESS_ROUNDS_MAX
                    && host.nanoTime() - fruitfulAt > PATIENCE.toNanos();
        }

        private Round runRound(WantedCopy wanted) {
            Data image = await(new Sent(host.askForImage(source, wanted), host.nanoTime()));
            if (image != null) {
                IncomingCopy copy = incoming();
                copy.begin(source, image.bytes());
                pace.beginRound(copy.missingBytes());
                if (fetch(copy)) {
                    obstacle = "one of its files is always being changed";
                    return Round.ENDED;
                }
            }
            pace.onInterrupted();
            return image == null ? Round.NOT_BEGUN : Round.INTERRUPTED;
        }

        /// {@return null if the source is silent or refuses} A refusal may pass, as a repair does.
        private @Nullable Data await(Sent request) {
            Answer answer =
                    host.await(request.answer, request.atNanos + ANSWER_TIMEOUT.toNanos())
                            .orElse(null);
            if (answer instanceof Data data) {
                return data;
            }
            obstacle = answer instanceof Refused(String reason) ? reason : "it does not answer";
            return null;
        }

        private boolean fetch(IncomingCopy copy) {
            Deque<Sent> sent = new ArrayDeque<>();
            long total = copy.totalBytes();
            long received = 0;
            long layoutAt = host.nanoTime();
            while (true) {
                long missing = copy.missingBytes();
                host.onProgress(
                        new CopyProgress(
                                bucket, source, total - missing, total, pace.bytesPerSecond()),
                        received);
                if (host.nanoTime() - layoutAt > LAYOUT_INTERVAL.toNanos()) {
                    layoutAt = host.nanoTime();
                    if (host.wanted().partitions().isEmpty()) {
                        return false;
                    }
                }
                request(copy, sent);
                Sent oldest = sent.pollFirst();
                Data part = oldest == null ? null : await(oldest);
                if (oldest == null || part == null) {
                    return oldest == null;
                }
                received = part.bytes().remaining();
                copy.accept(part.bytes());
                host.sleepUntil(
                        pace.onPart(
                                received,
                                missing - copy.missingBytes(),
                                part.isSourceInUse() || host.isInUse(),
                                oldest.atNanos,
                                host.nanoTime()));
                lastPartAt = host.nanoTime();
            }
        }

        private void install(IncomingCopy copy) {
            for (long at = host.nanoTime(); copy.verifyNext(); at = host.nanoTime()) {
                host.sleepUntil(pace.onVerified(host.isInUse(), at, host.nanoTime()));
            }
            copy.install();
        }

        private void request(IncomingCopy copy, Deque<Sent> sent) {
            while (sent.size() < pace.requestsMax()) {
                long now = host.nanoTime();
                Optional<ByteBuffer> request = copy.nextRequest();
                if (request.isEmpty()) {
                    return;
                }
                sent.add(new Sent(host.askForPart(source, request.get()), now));
            }
        }
    }
}
