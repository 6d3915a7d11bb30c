package io.ridgeline.it.kurrentdb.errors;

/// The end of a [ClientCall], or an event of its subscription.
///
/// @param number that of the call
/// @param outcome [#OK], [#EVENT], or the kind of the error and its fields
/// @param message of the error
record Answer(int number, String outcome, String message) {
    static final String OK = "ok";
    static final String EVENT = "event";
}
