package io.ridgeline.runtime.append;

import io.ridgeline.runtime.append.message.AppendLimits;
import io.ridgeline.runtime.refusal.Addresses;

/// What a call needs to parse, check, route and answer its appends, in that order.
///
/// @param callAppendsMax the maximum number of unanswered appends of one call
/// @param callBytesMax the maximum sum of their bytes
record AppendDependencies(
        AppendLimits limits,
        int callAppendsMax,
        long callBytesMax,
        AppendCheck check,
        AppendRouter router,
        Addresses addresses) {}
