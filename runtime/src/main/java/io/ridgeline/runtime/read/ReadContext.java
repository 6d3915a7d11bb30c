package io.ridgeline.runtime.read;

import io.ridgeline.runtime.access.CallAccess;

/// The caller's side of a [Reading].
///
/// @param access the streams that the caller may see
/// @param deadlineNanos the time at which the read stops waiting for other nodes
/// @param wake continues the read after it had to wait; any thread may call it
record ReadContext(ReadScope scope, CallAccess access, long deadlineNanos, Runnable wake) {}
