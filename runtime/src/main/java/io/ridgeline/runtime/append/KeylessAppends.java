package io.ridgeline.runtime.append;

import io.ridgeline.runtime.access.CallAccess;
import io.ridgeline.runtime.append.message.ParsedAppend;
import io.ridgeline.runtime.read.keys.KeylessNames;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.spi.event.Transaction;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Refuses the appends, trims and timers without a partition key that fail the check of their
/// [name][KeylessNames].
public record KeylessAppends(KeylessNames names) implements AppendCheck {
    @Override
    public boolean isNeeded(List<ParsedAppend> appends) {
        for (ParsedAppend append : appends) {
            String stream = streamOf(append);
            if (stream != null && names.needsCheck(stream)) {
                return true;
            }
        }
        return false;
    }

    /// {@return the stream of an append without a key, which is also its key; otherwise null}
    private static @Nullable String streamOf(ParsedAppend append) {
        Transaction transaction = append.transaction();
        return transaction == null || append.isKeyGiven() ? null : transaction.partitionKey();
    }

    @Override
    public CompletableFuture<List<ParsedAppend>> check(
            List<ParsedAppend> appends, CallAccess caller) {
        return CompletableFuture.supplyAsync(
                () -> appends.stream().map(each -> check(each, caller)).toList(), names.executor());
    }

    private ParsedAppend check(ParsedAppend append, CallAccess caller) {
        String stream = streamOf(append);
        Refusal refusal = stream == null ? null : names.check(stream, caller);
        return refusal == null ? append : append.refusedWith(refusal);
    }
}
