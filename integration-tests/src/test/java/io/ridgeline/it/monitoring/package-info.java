/// Health checks, metrics, traces and alerts.
@NullMarked
package io.ridgeline.it.monitoring;

import org.jspecify.annotations.NullMarked;
