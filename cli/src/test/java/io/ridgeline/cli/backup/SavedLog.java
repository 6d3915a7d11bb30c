package io.ridgeline.cli.backup;

import com.google.protobuf.ByteString;
import io.ridgeline.api.v1.StoredTransaction;
import io.ridgeline.api.v1.TransactionPage;
import io.ridgeline.spi.event.Erasure;
import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.NewEvent;
import io.ridgeline.spi.event.Tag;
import io.ridgeline.spi.event.Transaction;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;

/// Builds and reads the transactions of a backup. The data of an event is a word, from which its id
/// is derived.
final class SavedLog {
    private SavedLog() {}

    static UUID id(String word) {
        return UUID.nameUUIDFromBytes(word.getBytes(StandardCharsets.UTF_8));
    }

    /// {@return a transaction with an event for each word}
    static StoredTransaction events(long sequence, String... words) {
        return events(sequence, "s", 0, List.of(), words);
    }

    static StoredTransaction events(
            long sequence, String stream, long createdMicros, List<Tag> tags, String... words) {
        return stored(
                sequence,
                Transaction.of(
                        stream,
                        Arrays.stream(words)
                                .map(word ->
                                        new NewEvent(
                                                id(word),
                                                stream,
                                                "T",
                                                "",
                                                createdMicros,
                                                0,
                                                tags,
                                                ByteBuffer.allocate(0),
                                                StandardCharsets.UTF_8.encode(word)))
                                .toList()));
    }

    /// @param words the erased events by their sequences
    static StoredTransaction erasure(long sequence, Map<Long, String> words) {
        TreeMap<Long, UUID> ids = new TreeMap<>();
        words.forEach((at, word) -> ids.put(at, id(word)));
        return stored(sequence, new Erasure(0, 0, 0, ids).toTransaction(new UUID(7, sequence), 0));
    }

    private static StoredTransaction stored(long sequence, Transaction transaction) {
        transaction.assign(sequence, new long[] {0});
        return StoredTransaction.newBuilder()
                .setFirstSequence(sequence)
                .setLastSequence(transaction.lastSequence())
                .setPayload(ByteString.copyFrom(transaction.payload()))
                .build();
    }

    /// {@return a transaction in which the events at some places are erased}
    static StoredTransaction erased(StoredTransaction stored, Integer... places) {
        return stored.toBuilder()
                .setPayload(
                        ByteString.copyFrom(
                                parse(stored.getPayload())
                                        .erasedPayload(
                                                event -> List.of(places).contains(event.place()))))
                .build();
    }

    static StoredTransaction purged(StoredTransaction stored) {
        return stored.toBuilder()
                .setPayload(
                        ByteString.copyFrom(parse(stored.getPayload()).purgedPayload(_ -> true)))
                .build();
    }

    static TransactionPage page(StoredTransaction... transactions) {
        return TransactionPage.newBuilder().addAllTransactions(List.of(transactions)).build();
    }

    private static Transaction parse(ByteString payload) {
        return Transaction.parse(payload.asReadOnlyByteBuffer());
    }

    /// {@return the words of the events, with `-` for an erased one, and `!` for a record}
    static String words(List<ByteString> payloads) {
        List<String> words = new ArrayList<>();
        for (ByteString payload : payloads) {
            Transaction transaction = parse(payload);
            for (Events event = transaction.events(); event.next(); ) {
                words.add(
                        Erasure.isIn(transaction)
                                ? "!"
                                : event.isErased()
                                        ? "-"
                                        : StandardCharsets.UTF_8.decode(event.data()).toString());
            }
        }
        return String.join(" ", words);
    }
}
