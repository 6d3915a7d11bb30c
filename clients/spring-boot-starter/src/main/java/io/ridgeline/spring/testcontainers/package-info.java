/// Connects tests to Ridgeline in a container. Needs `spring-boot-testcontainers`.
@NullMarked
package io.ridgeline.spring.testcontainers;

import org.jspecify.annotations.NullMarked;
