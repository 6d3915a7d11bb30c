package io.ridgeline.cli.backup;

import io.ridgeline.api.v1.StoredTransaction;
import io.ridgeline.client.TransactionTag;
import io.ridgeline.spi.event.Transaction;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/// Picks the parts of transactions over several keys from the transactions that follow a cut in one
/// partition.
///
/// A part is committed after the part that decides, so a cut can lie between them. Its key is
/// locked meanwhile. So it is the first transaction of its key after the cut, and can follow the
/// cut directly with the same versions.
final class LateParts {
    private final Set<String> keys = new HashSet<>();

    /// {@return the transaction to which the next one in the partition belongs, if it is such a
    /// part}
    Optional<TransactionTag> accept(StoredTransaction stored) {
        Transaction transaction = Transaction.parse(stored.getPayload().asReadOnlyByteBuffer());
        if (!keys.add(transaction.partitionKey())) {
            return Optional.empty();
        }
        return transaction.firstEvent().tags().stream()
                .filter(tag -> tag.key().equals(TransactionTag.KEY))
                .map(tag -> TransactionTag.parse(tag.value()))
                .findFirst();
    }
}
