package io.ridgeline.spring;

import io.ridgeline.adapter.ApplicationModels;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.availability.ApplicationAvailabilityBean;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.AvailabilityState;
import org.springframework.boot.availability.ReadinessState;

/// Refuses traffic while a projection has not caught up, so that the readiness probe keeps requests
/// at the instances of the previous release.
final class ProjectionAvailability extends ApplicationAvailabilityBean {
    private final ApplicationModels models;

    ProjectionAvailability(ApplicationModels models) {
        this.models = models;
    }

    @Override
    public <S extends AvailabilityState> @Nullable AvailabilityChangeEvent<S> getLastChangeEvent(
            Class<S> stateType) {
        return stateType.isInstance(ReadinessState.REFUSING_TRAFFIC) && !models.areReady()
                ? new AvailabilityChangeEvent<>(
                        models, stateType.cast(ReadinessState.REFUSING_TRAFFIC))
                : super.getLastChangeEvent(stateType);
    }
}
