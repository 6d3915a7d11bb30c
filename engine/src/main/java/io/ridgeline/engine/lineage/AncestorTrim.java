package io.ridgeline.engine.lineage;

import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.Erasure;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.event.Trim;
import java.nio.charset.StandardCharsets;
import java.util.UUID;

/// The trims that a child repeats in its ancestors (E12). They are told from those of clients by
/// their event id.
public final class AncestorTrim {
    private AncestorTrim() {}

    /// {@return a trim that deletes the events below a version} Its id follows from its content.
    public static Transaction of(
            PartitionId ancestor, Trim.Kind kind, StreamKey stream, long firstVersion) {
        Trim trim = new Trim(stream, firstVersion - 1, 0);
        return trim.toTransaction(kind, idOf(ancestor, kind, trim), 0);
    }

    /// {@return whether a write is meant for a partition even after its end} That includes
    /// erasures, but no client's trim that has taken an old route.
    public static boolean isFor(PartitionId ancestor, Transaction transaction) {
        return Erasure.isIn(transaction)
                || (transaction.isTrim()
                        && transaction
                                .firstEvent()
                                .id()
                                .equals(
                                        idOf(
                                                ancestor,
                                                Trim.kindOf(transaction),
                                                Trim.of(transaction))));
    }

    /// A release or a forced trim may follow a held one with the same versions.
    private static UUID idOf(PartitionId ancestor, Trim.Kind kind, Trim trim) {
        String name =
                (kind == Trim.Kind.PLAIN || kind == Trim.Kind.HELD ? Trim.TYPE : kind.name())
                        + "/"
                        + ancestor
                        + "/"
                        + trim.lastVersion()
                        + "/"
                        + trim.stream().stream();
        return UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8));
    }
}
