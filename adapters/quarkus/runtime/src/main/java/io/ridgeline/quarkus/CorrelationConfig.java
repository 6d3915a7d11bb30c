package io.ridgeline.quarkus;

import io.quarkus.runtime.annotations.ConfigPhase;
import io.quarkus.runtime.annotations.ConfigRoot;
import io.smallrye.config.ConfigMapping;
import io.smallrye.config.WithConverter;
import io.smallrye.config.WithDefault;

/** The causes and trace contexts of events. */
@ConfigMapping(prefix = "quarkus.ridgeline")
@ConfigRoot(phase = ConfigPhase.RUN_TIME)
public interface CorrelationConfig {
    /**
     * Whether all events get their cause and trace context in their metadata. Typed events always
     * do.
     */
    @WithDefault("false")
    @WithConverter(SwitchConverter.class)
    boolean correlate();
}
