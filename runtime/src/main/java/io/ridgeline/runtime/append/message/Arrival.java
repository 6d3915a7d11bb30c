package io.ridgeline.runtime.append.message;

import io.ridgeline.runtime.trace.TraceHeaders;
import java.util.function.LongSupplier;

/// The circumstances in which a node receives some appends. Times are in microseconds since 1970.
///
/// @param micros the time by this node's clock
/// @param agreedMicros the time at which the delay of a timer begins; throws `RefusedException` if
///   no majority agrees on it
/// @param trace that of the call
public record Arrival(long micros, LongSupplier agreedMicros, TraceHeaders trace) {}
