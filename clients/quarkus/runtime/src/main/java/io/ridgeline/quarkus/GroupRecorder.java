package io.ridgeline.quarkus;

import io.quarkus.runtime.annotations.Recorder;
import java.util.Map;
import java.util.function.Supplier;

/// Carries the [GroupBeans] from the build to the application. Not for applications.
@Recorder
public class GroupRecorder {
    /// {@return the supplier of the bean}
    public Supplier<GroupBeans> beans(Map<String, Class<?>> classes) {
        return () -> new GroupBeans(classes);
    }

    /// {@return the supplier of the bean for projections, which run on groups}
    public Supplier<ProjectionBeans> projections(Map<String, Class<?>> classes) {
        return () -> new ProjectionBeans(classes);
    }

    /// {@return the supplier of the bean for processes, which run on groups}
    public Supplier<ProcessBeans> processes(Map<String, Class<?>> classes) {
        return () -> new ProcessBeans(classes);
    }
}
