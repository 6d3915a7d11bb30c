package io.ridgeline.runtime.erasure;

import io.ridgeline.api.v1.EraseRequest;
import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.engine.request.AppendResult;
import io.ridgeline.runtime.access.Account;
import io.ridgeline.runtime.access.InternalStreams;
import io.ridgeline.runtime.append.AppendRefusals;
import io.ridgeline.runtime.append.InternalAppend;
import io.ridgeline.runtime.context.NodeContext;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.refusal.Require;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.codec.ByteReader;
import io.ridgeline.spi.codec.ByteWriter;
import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.NewEvent;
import io.ridgeline.spi.event.Ordinals;
import io.ridgeline.spi.event.Tag;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.storage.EventLocation;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// The events that all calls with one request id cover: those that existed at the first.
///
/// It is an event whose id is a hash of the request id, and whose metadata is a hash of that and
/// the selection. Neither is stored, so nobody can test a guess of an erased tag. Its data is: u8
/// version 1, varint number of partitions, and for each u32 number and u64 last ordinal. That of an
/// erasure by tag has the tag `$key`, with the key of the selected tag.
///
/// @param lastOrdinals null for a call without a recorded id, which covers all events
record RequestCut(@Nullable Map<PartitionId, Long> lastOrdinals) {
    static final RequestCut NONE = new RequestCut(null);

    private static final String KEY = InternalStreams.ERASURE_REQUESTS;
    private static final int VERSION = 1;
    private static final int ID_BYTES_MAX = 1_024;

    /// {@return the cut of a request} Records a new one, except in a dry run. Blocks.
    ///
    /// @param logs those of all partitions
    /// @throws RefusedException if the id belongs to another selection, or cannot be recorded
    static RequestCut of(EraseRequest request, List<LogView> logs, NodeContext context) {
        int idBytes = request.getRequestIdBytes().size();
        Require.atMost("request_id", "bytes", idBytes, ID_BYTES_MAX);
        if (idBytes == 0 || request.hasEvents()) {
            return NONE;
        }
        List<LogView> owners = logs.stream().filter(log -> log.hasKey(KEY)).toList();
        for (LogView log : owners) {
            Optional<EventLocation> found = log.confirmed().event(KEY, idOf(request));
            if (found.isPresent()) {
                return decode(found.get().entry().transaction().firstEvent(), request);
            }
        }
        return request.getDryRun() || owners.isEmpty() ? NONE : store(request, logs, context);
    }

    private static RequestCut store(EraseRequest request, List<LogView> logs, NodeContext context) {
        Map<PartitionId, Long> ordinals = new TreeMap<>();
        for (LogView log : logs) {
            if (log.lastSequence() >= 0) {
                ordinals.put(
                        log.partition().id(),
                        log.hasEnded()
                                ? Long.MAX_VALUE
                                : log.confirmed().ordinalAt(log.lastSequence()));
            }
        }
        ByteWriter out = new ByteWriter(256);
        out.u8(VERSION);
        out.varint(ordinals.size());
        ordinals.forEach((partition, ordinal) -> {
            out.u32(partition.value());
            out.u64(ordinal);
        });
        NewEvent event =
                new NewEvent(
                        idOf(request),
                        KEY,
                        "$erasure-request",
                        "application/octet-stream",
                        context.wallClock().micros(),
                        0,
                        request.hasTag()
                                ? List.of(new Tag("$key", request.getTag().getKey()))
                                : List.of(),
                        fingerprint(request),
                        out.finish());
        AppendResult result =
                InternalAppend.submit(
                                context.partitions().ofKey(KEY),
                                Transaction.of(KEY, List.of(event)),
                                List.of())
                        .join();
        if (result instanceof AppendResult.Appended) {
            return new RequestCut(ordinals);
        }
        Refusal refusal = AppendRefusals.of(result, context.addresses());
        // After a conflict or an unknown outcome, the next attempt finds the record.
        throw result instanceof AppendResult.StorageFull
                ? new RefusedException(refusal)
                : RefusedException.of(
                        ErrorCode.NOT_READY,
                        "nothing was erased, since the id could not be recorded; try again: "
                                + refusal.message());
    }

    private static RequestCut decode(Events stored, EraseRequest request) {
        ByteReader in = new ByteReader(stored.data());
        if (in.u8() != VERSION) {
            throw RefusedException.of(
                    ErrorCode.UPGRADE_REQUIRED,
                    "a later release has recorded this erasure; upgrade this node");
        } else if (!stored.metadata().equals(fingerprint(request))) {
            throw RefusedException.of(
                    ErrorCode.EVENT_ID_CONFLICT,
                    "an erasure with another selection has used this id; nothing was erased: use a new id for a new request");
        }
        Map<PartitionId, Long> ordinals = new TreeMap<>();
        for (int left = in.count(Integer.BYTES + Long.BYTES); left > 0; left--) {
            ordinals.put(new PartitionId(in.u32()), in.u64());
        }
        return new RequestCut(ordinals);
    }

    private static UUID idOf(EraseRequest request) {
        return UUID.nameUUIDFromBytes(request.getRequestIdBytes().toByteArray());
    }

    private static ByteBuffer fingerprint(EraseRequest request) {
        String key =
                request.getPartitionKey().isEmpty()
                        ? request.getStream()
                        : request.getPartitionKey();
        return StandardCharsets.UTF_8.encode(
                Account.hash(
                        String.join(
                                "\n",
                                key,
                                request.getStream(),
                                request.getKey(),
                                request.getTag().getKey(),
                                request.getTag().getValue(),
                                HexFormat.of().formatHex(request.getEventId().toByteArray()),
                                request.getRequestId())));
    }

    boolean covers(PartitionId partition, Transaction transaction) {
        return lastOrdinals == null
                || Ordinals.of(partition, transaction, 0)
                        <= lastOrdinals.getOrDefault(partition, -1L);
    }
}
