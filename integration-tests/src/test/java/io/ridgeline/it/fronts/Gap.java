package io.ridgeline.it.fronts;

import static io.ridgeline.it.fronts.Driver.Kind.CLI;
import static io.ridgeline.it.fronts.Driver.Kind.GRPC;
import static io.ridgeline.it.fronts.Driver.Kind.JAVA;
import static io.ridgeline.it.fronts.Driver.Kind.KURRENTDB;

import java.util.List;

/// The reasons why a front cannot make a request.
@SuppressWarnings("ImmutableEnumChecker") // the list is unmodifiable
enum Gap {
    /// gRPC takes bytes and microseconds, and Java `UUID` and `Instant`.
    TYPED_VALUES(GRPC, JAVA),

    /// A position is a message in gRPC.
    TYPED_POSITIONS(GRPC),

    /// Ordinals are numbers in the binary protocols.
    TYPED_NUMBERS(GRPC, JAVA, KURRENTDB),

    /// The protocol of KurrentDB has no keys, commit times, checkpoints, notices, lookups by id, or
    /// list of streams.
    NOT_IN_KURRENTDB(KURRENTDB),

    /// `read` has no option for a prefix.
    NO_PREFIX_IN_READ(CLI);

    final List<Driver.Kind> kinds;

    Gap(Driver.Kind... kinds) {
        this.kinds = List.of(kinds);
    }
}
