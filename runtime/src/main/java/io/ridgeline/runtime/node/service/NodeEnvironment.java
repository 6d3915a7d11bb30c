package io.ridgeline.runtime.node.service;

import io.micrometer.core.instrument.MeterRegistry;
import io.opentelemetry.api.trace.Tracer;
import io.ridgeline.runtime.memory.MemoryBudget;
import io.ridgeline.runtime.time.WallClock;
import io.vertx.core.Vertx;
import java.util.function.Supplier;

/// Everything that a node gets from the program that runs it.
///
/// @param vertx the event loops of both ports, which no other node may share
/// @param metrics the registry for all meters of the node
/// @param metricsText the meters in the format of Prometheus
/// @param recentLog the last lines that the node has logged
public record NodeEnvironment(
        WallClock clock,
        MemoryBudget memory,
        Vertx vertx,
        Encryption encryption,
        Tracer tracer,
        MeterRegistry metrics,
        Supplier<String> metricsText,
        Supplier<String> recentLog) {}
