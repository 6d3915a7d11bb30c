package io.ridgeline.runtime.retention;

import io.ridgeline.runtime.access.CallAccess;
import io.ridgeline.runtime.access.InternalStreams;
import io.ridgeline.runtime.append.AppendCheck;
import io.ridgeline.runtime.append.message.ParsedAppend;
import io.ridgeline.runtime.context.NodeContext;
import io.ridgeline.runtime.read.ReadService;
import io.ridgeline.runtime.read.ReadSnapshot;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.event.Trim;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Lets trims free their events at once in a cluster that has never had a consumer group, which
/// saves the entry of their release. In doubt, a trim stays held. Thread-safe.
public final class UnheldTrims implements AppendCheck {
    private static final StreamKey GROUPS =
            new StreamKey(InternalStreams.GROUPS, InternalStreams.GROUPS);

    /// A trim must not depend on the partition of the groups.
    private static final Duration TIMEOUT = Duration.ofMillis(500);

    private final ReadService reads;
    private final Executor lookups;
    private volatile boolean hasGroups;

    public UnheldTrims(NodeContext context, ReadService reads) {
        this.reads = reads;
        lookups = context.threads().pool("trim", 4);
    }

    /// {@return false if no group was created before a snapshot} Blocks.
    static boolean mayHaveGroups(ReadSnapshot snapshot) {
        try {
            return snapshot.of(GROUPS).nextVersion() > 0;
        } catch (RefusedException _) {
            return true;
        }
    }

    @Override
    public boolean isNeeded(List<ParsedAppend> appends) {
        if (!hasGroups) {
            for (ParsedAppend append : appends) {
                if (isHeld(append.transaction())) {
                    return true;
                }
            }
        }
        return false;
    }

    private static boolean isHeld(@Nullable Transaction transaction) {
        return transaction != null
                && transaction.isTrim()
                && Trim.kindOf(transaction) == Trim.Kind.HELD;
    }

    @Override
    public CompletableFuture<List<ParsedAppend>> check(
            List<ParsedAppend> appends, CallAccess caller) {
        return CompletableFuture.supplyAsync(() -> lookUp(appends), lookups)
                .completeOnTimeout(appends, TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .exceptionally(_ -> appends);
    }

    private List<ParsedAppend> lookUp(List<ParsedAppend> appends) {
        if (new ReadSnapshot(reads).of(GROUPS).nextVersion() > 0) {
            hasGroups = true;
            return appends;
        }
        return appends.stream().map(UnheldTrims::unheld).toList();
    }

    private static ParsedAppend unheld(ParsedAppend append) {
        Transaction held = append.transaction();
        if (held == null || !isHeld(held)) {
            return append;
        }
        Events event = held.firstEvent();
        return append.with(Trim.of(held).toTransaction(event.id(), event.createdMicros()));
    }
}
