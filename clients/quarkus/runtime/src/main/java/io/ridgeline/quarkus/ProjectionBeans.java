package io.ridgeline.quarkus;

import java.util.Map;

/// The beans with `@Projection`, as the build has found them. Not for applications.
///
/// @param classes the class of each bean, by its identifier
public record ProjectionBeans(Map<String, Class<?>> classes) {}
