package io.ridgeline.compatibility;

import java.util.Locale;

/// The parts of Ridgeline that programs use, besides Java. A release has one [Description] of each.
enum Surface {
    PROTOS,
    COMMANDS,
    JSON_OUTPUT,
    CONFIGURATION,
    METRICS,
    HTTP_ROUTES;

    String fileName() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-') + ".txt";
    }
}
