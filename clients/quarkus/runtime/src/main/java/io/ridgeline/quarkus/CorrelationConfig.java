package io.ridgeline.quarkus;

import io.quarkus.runtime.annotations.ConfigPhase;
import io.quarkus.runtime.annotations.ConfigRoot;
import io.smallrye.config.ConfigMapping;
import io.smallrye.config.WithConverter;
import io.smallrye.config.WithDefault;
import java.util.List;
import java.util.Optional;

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

    /** The fields of the metadata that the effects of an event inherit. */
    Optional<List<String>> propagate();
}
