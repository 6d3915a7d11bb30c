package io.ridgeline.runtime.append;

import io.ridgeline.api.wire.MalformedProtoException;
import io.ridgeline.engine.request.AppendResult;
import io.ridgeline.engine.transaction.MultiKeyTransaction;
import io.ridgeline.engine.transaction.MultiKeyTransaction.Part;
import io.ridgeline.engine.transaction.TransactionResult;
import io.ridgeline.runtime.access.CallAccess;
import io.ridgeline.runtime.append.message.AppendRequestParser;
import io.ridgeline.runtime.append.message.AppendResponseWriter;
import io.ridgeline.runtime.append.message.ParsedAppend;
import io.ridgeline.runtime.context.NodeContext;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.trace.TraceHeaders;
import io.ridgeline.runtime.wire.EncodedMessage;
import io.ridgeline.runtime.wire.ProtoOutput;
import io.ridgeline.spi.event.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/// A transaction with several partition keys.
record AppendAcross(
        AppendDependencies dependencies,
        NodeContext context,
        AdmissionControl admission,
        DriverHost driver,
        CallAccess access) {
    /// The request, the parts with their tags, and the part that is on its way.
    private static final int COPIES_IN_MEMORY = 3;

    CompletableFuture<EncodedMessage> start(
            byte[] message, long callDeadlineNanos, TraceHeaders trace) {
        AppendRequestParser.ParsedParts request;
        try {
            request =
                    AppendRequestParser.parseParts(
                            message, dependencies.limits(), dependencies.arrival(trace));
        } catch (MalformedProtoException e) {
            throw RefusedException.invalid(
                    "message", "is not an AppendAcrossRequest: " + e.getMessage());
        }
        return dependencies
                .check()
                .checkIfNeeded(request.parts(), access)
                .thenCompose(checked ->
                        start(
                                new AppendRequestParser.ParsedParts(
                                        checked, request.timeoutMillis()),
                                callDeadlineNanos));
    }

    private CompletableFuture<EncodedMessage> start(
            AppendRequestParser.ParsedParts request, long callDeadlineNanos) {
        List<Part> parts = new ArrayList<>();
        for (ParsedAppend part : request.parts()) {
            if (part.refusal() != null) {
                throw new RefusedException(part.refusal());
            }
            Transaction events = Objects.requireNonNull(part.transaction());
            // A lock holds up all streams of the key.
            access.requireStream(events.partitionKey());
            Refusal refusal = dependencies.router().check(part, events, access);
            if (refusal != null) {
                throw new RefusedException(refusal);
            }
            parts.add(new Part(events, part.conditions()));
        }
        MultiKeyTransaction transaction;
        try {
            transaction = new MultiKeyTransaction(parts);
        } catch (IllegalArgumentException e) {
            throw RefusedException.invalid("parts", String.valueOf(e.getMessage()));
        }
        int bytes = COPIES_IN_MEMORY * request.parts().stream().mapToInt(ParsedAppend::bytes).sum();
        if (!admission.tryAcquire(bytes)) {
            throw new RefusedException(
                    AppendRouter.overloaded(driver.partitionOf(transaction.deciding().key())));
        }
        admission.count(1, bytes);
        long now = System.nanoTime();
        // The caller should learn the reason before it gives up.
        long timeoutNanos =
                Math.min(
                        TimeUnit.MILLISECONDS.toNanos(request.timeoutMillis()),
                        (callDeadlineNanos - now) / 10 * 9);
        List<String> keys = parts.stream().map(Part::key).toList();
        CompletableFuture<TransactionResult> outcome = new CompletableFuture<>();
        driver.start(transaction, now + timeoutNanos, outcome::complete);
        return outcome.thenApply(result -> {
            admission.release(1, bytes);
            return switch (result) {
                case TransactionResult.Committed committed -> response(keys, committed.byKey());
                case TransactionResult.Failed failed ->
                        throw new RefusedException(refusalOf(failed.reason(), request.parts()));
            };
        });
    }

    private Refusal refusalOf(AppendResult reason, List<ParsedAppend> parts) {
        return parts.stream()
                .filter(_ -> reason instanceof AppendResult.VersionConflict)
                .flatMap(part -> Stream.ofNullable(part.mismatch()))
                .findFirst()
                .orElseGet(() -> AppendRefusals.of(reason, dependencies.addresses()));
    }

    private EncodedMessage response(List<String> keys, Map<String, AppendResult.Appended> byKey) {
        ProtoOutput out = new ProtoOutput(256);
        AppendResponseWriter.writeParts(
                out,
                keys.stream().map(key -> Optional.ofNullable(byKey.get(key))).toList(),
                context.partitions().clusterId());
        return out.toMessage();
    }
}
