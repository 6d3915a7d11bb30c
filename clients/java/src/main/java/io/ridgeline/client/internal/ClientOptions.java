package io.ridgeline.client.internal;

import java.time.Duration;
import java.util.function.BooleanSupplier;

/// The settings of a client.
///
/// @param timeout for one append or short call, retries included
/// @param readTimeout for a read that makes no progress
/// @param failsFast whether a call fails at once when no server accepts connections
/// @param inFlightBytesMax the limit on queued and unanswered appends, in bytes
/// @param inFlightCountMax the limit on the number of queued and unanswered appends
/// @param userAgent names the program to the server
/// @param security how connections are encrypted, and how the client logs in
/// @param correlates whether all events get their cause and their trace context
/// @param observers get the measurements
public record ClientOptions(
        Duration timeout,
        Duration readTimeout,
        BooleanSupplier failsFast,
        long inFlightBytesMax,
        int inFlightCountMax,
        String userAgent,
        ConnectionSecurity security,
        boolean correlates,
        Observers observers) {

    public boolean failFast() {
        return failsFast.getAsBoolean();
    }
}
