package io.ridgeline.runtime.group.leader;

import io.ridgeline.engine.group.ParkedStream;
import io.ridgeline.engine.group.Report;
import io.ridgeline.engine.group.leader.GroupLeader;
import io.ridgeline.engine.request.AppendResult;
import io.ridgeline.runtime.access.CallAccess;
import io.ridgeline.runtime.access.InternalStreams;
import io.ridgeline.runtime.append.InternalAppend;
import io.ridgeline.runtime.context.NodeContext;
import io.ridgeline.runtime.read.InternalStreamReader;
import io.ridgeline.runtime.read.ReadService;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.NewEvent;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Transaction;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/// The errors with which streams were parked. An error may quote its event, so it is not part of
/// the state of its group, but an event of its own, which an erasure in its stream erases, too. Its
/// data is the error, and its metadata names the parked stream.
public final class ParkedErrors {
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(2);
    private static final int REMEMBERED_MAX = 2 * GroupLeader.PARKED_MAX;

    /// The stream of these events.
    public static final StreamKey STREAM =
            new StreamKey(InternalStreams.GROUPS, InternalStreams.PARKED_ERRORS);

    private final NodeContext context;

    /// Reports repeat their errors.
    private final Set<UUID> submitted = new HashSet<>();

    private final List<CompletableFuture<AppendResult>> writes = new ArrayList<>();

    /// An instance is for one thread.
    ParkedErrors(NodeContext context) {
        this.context = context;
    }

    /// Begins to store the new errors in a report.
    ///
    /// @return the report without errors
    Report extract(Report report) {
        List<ParkedStream> parked = report.parked();
        if (parked == null) {
            return report;
        }
        parked.stream().filter(each -> !each.error().isEmpty()).forEach(this::store);
        return report.withParked(parked.stream().map(ParkedStream::withoutError).toList());
    }

    private void store(ParkedStream parked) {
        if (submitted.size() >= REMEMBERED_MAX) {
            submitted.clear();
        }
        UUID id = idOf(parked.ordinal(), parked.parkedMicros());
        if (submitted.add(id)) {
            NewEvent event =
                    new NewEvent(
                            id,
                            STREAM.stream(),
                            GroupStream.TYPE,
                            "text/plain",
                            parked.parkedMicros(),
                            0,
                            List.of(),
                            nameOf(parked.stream()),
                            StandardCharsets.UTF_8.encode(parked.error()));
            writes.add(
                    InternalAppend.submit(
                            context.partitions().ofKey(STREAM.partitionKey()),
                            Transaction.of(STREAM.partitionKey(), List.of(event)),
                            List.of()));
        }
    }

    /// Waits for the writes, so that a stream is not listed before its error. After a failure, the
    /// next report may bring the error again.
    void awaitStored() {
        if (!writes.stream().allMatch(write -> write.join() instanceof AppendResult.Appended)) {
            submitted.clear();
        }
        writes.clear();
    }

    static UUID idOf(long ordinal, long parkedMicros) {
        return new UUID(parkedMicros, ordinal);
    }

    /// {@return the metadata of the errors of a stream}
    public static ByteBuffer nameOf(StreamKey parked) {
        // Names have no control characters.
        return StandardCharsets.UTF_8.encode(parked.partitionKey() + "\n" + parked.stream());
    }

    /// {@return the parked stream of an error that is not erased}
    public static StreamKey streamOf(Events error) {
        String[] names = StandardCharsets.UTF_8.decode(error.metadata()).toString().split("\n", 2);
        return new StreamKey(names[0], names[1]);
    }

    /// {@return the ordinal of the event that has caused an error}
    public static long ordinalOf(Events error) {
        return error.idLow();
    }

    /// {@return parked streams with their errors, which are empty if they are erased, or if the
    /// caller may not read the event that they could quote} Blocks.
    ///
    /// @throws RefusedException if the errors cannot be read
    public static List<io.ridgeline.api.v1.ParkedStream> fillIn(
            List<io.ridgeline.api.v1.ParkedStream> streams, ReadService reads, CallAccess caller) {
        if (streams.isEmpty()) {
            return streams;
        }
        InternalStreamReader errors =
                InternalStreamReader.linearizable(reads, STREAM, READ_TIMEOUT);
        return streams.stream()
                .map(each ->
                        caller.mayRead(each.getStream())
                                ? withError(each, errors)
                                : withoutError(each))
                .toList();
    }

    /// {@return a parked stream without the error that an old release has stored in its group}
    public static io.ridgeline.api.v1.ParkedStream withoutError(
            io.ridgeline.api.v1.ParkedStream parked) {
        return parked.toBuilder().clearError().build();
    }

    private static io.ridgeline.api.v1.ParkedStream withError(
            io.ridgeline.api.v1.ParkedStream parked, InternalStreamReader errors) {
        return errors.find(idOf(parked.getOrdinal(), parked.getParkedMicros()))
                .map(error -> StandardCharsets.UTF_8.decode(error.data()).toString())
                .map(text -> parked.toBuilder().setError(text).build())
                .orElse(parked);
    }
}
