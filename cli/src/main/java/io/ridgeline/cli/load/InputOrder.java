package io.ridgeline.cli.load;

import java.util.OptionalLong;

/// Finds the places at which the cluster order of an import differs from its input, from the
/// ordinals in the answers. These must arrive in the order of the input. Thread-safe.
///
/// The input is sent in parts, none of which has an id twice. So a duplicate that is newer than the
/// beginning of its part is an earlier attempt of that part.
final class InputOrder {
    /// The ordinals of the first and the newest event that this import has added; 0 if none.
    private long firstOrdinal;

    private long lastOrdinal;

    /// The same as `lastOrdinal` when the current part began, but at least `firstOrdinal`.
    private long partOrdinal;

    private OptionalLong swapped = OptionalLong.empty();
    private OptionalLong lastAdded = OptionalLong.empty();
    private OptionalLong late = OptionalLong.empty();

    synchronized void beginPart() {
        partOrdinal = lastOrdinal;
    }

    /// {@return whether this import has stored a duplicate itself, in an attempt without an answer}
    synchronized boolean isOwnAttempt(long ordinal) {
        return partOrdinal != 0 && ordinal > partOrdinal;
    }

    /// Notes a transaction that this import has added.
    ///
    /// @param number the place of its first event in the input
    synchronized void onAdded(long number, long ordinal) {
        if (ordinal < lastOrdinal && swapped.isEmpty()) {
            swapped = OptionalLong.of(number);
        }
        if (firstOrdinal == 0) {
            firstOrdinal = ordinal;
            partOrdinal = ordinal;
        }
        lastOrdinal = Math.max(lastOrdinal, ordinal);
        lastAdded = OptionalLong.of(number);
    }

    /// Notes an event that an earlier import has stored, or an earlier part.
    synchronized void onExisting(long ordinal) {
        if (ordinal < firstOrdinal) {
            lastAdded.ifPresent(this::onLate);
        }
    }

    /// Notes a new event that comes before an existing one in the input.
    synchronized void onLate(long number) {
        if (late.isEmpty()) {
            late = OptionalLong.of(number);
        }
    }

    /// {@return the first event that has overtaken an earlier one of this import}
    synchronized OptionalLong swapped() {
        return swapped;
    }

    /// {@return an event that was added after a later one of the input, which existed already}
    synchronized OptionalLong late() {
        return late;
    }
}
