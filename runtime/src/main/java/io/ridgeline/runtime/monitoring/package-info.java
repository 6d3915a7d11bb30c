/// Status, health findings, metrics, diagnostics and the log of engine events.
@NullMarked
package io.ridgeline.runtime.monitoring;

import org.jspecify.annotations.NullMarked;
