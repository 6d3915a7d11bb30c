package io.ridgeline.runtime.append;

import io.ridgeline.api.wire.MalformedProtoException;
import io.ridgeline.runtime.append.message.AppendLimits;
import io.ridgeline.runtime.append.message.AppendRequestParser;
import io.ridgeline.runtime.append.message.Arrival;
import io.ridgeline.runtime.append.message.ParsedAppend;
import io.ridgeline.runtime.refusal.Addresses;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.time.WallClock;
import io.ridgeline.runtime.trace.TraceHeaders;
import java.util.List;
import java.util.function.LongSupplier;

/// What a call needs to parse, check, route and answer its appends, in that order.
///
/// @param callAppendsMax the maximum number of unanswered appends of one call
/// @param callBytesMax the maximum sum of their bytes
/// @param agreedMicros as in [Arrival]
record AppendDependencies(
        AppendLimits limits,
        int callAppendsMax,
        long callBytesMax,
        AppendCheck check,
        AppendRouter router,
        Addresses addresses,
        WallClock clock,
        LongSupplier agreedMicros) {
    /// {@return the circumstances of a message that arrives now}
    Arrival arrival(TraceHeaders trace) {
        return new Arrival(clock.micros(), agreedMicros, trace);
    }

    /// {@return the appends of a message that is a list of them; at least one}
    ///
    /// @param type the name of the message, for errors
    /// @throws RefusedException if it is malformed
    List<ParsedAppend> parseList(byte[] message, String type, TraceHeaders trace) {
        List<ParsedAppend> parsed;
        try {
            parsed =
                    AppendRequestParser.parseStreamRequest(
                            message, callAppendsMax, limits, arrival(trace));
        } catch (MalformedProtoException e) {
            throw RefusedException.invalid("message", "is not an " + type + ": " + e.getMessage());
        }
        if (parsed.isEmpty()) {
            throw RefusedException.invalid("appends", "is empty");
        }
        return parsed;
    }
}
