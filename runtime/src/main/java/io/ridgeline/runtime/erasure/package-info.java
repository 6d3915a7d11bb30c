/// Erasure: selects events, records their erasure in each partition, and issues receipts (decision
/// 54).
@NullMarked
package io.ridgeline.runtime.erasure;

import org.jspecify.annotations.NullMarked;
