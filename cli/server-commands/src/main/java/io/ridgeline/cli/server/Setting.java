package io.ridgeline.cli.server;

/// An option that sets a configuration key. Of several for the same key, the last one counts.
///
/// @param option `-D`, or a shorthand such as `--port`
/// @param value `key=value` for `-D`
public record Setting(String option, String value) {}
