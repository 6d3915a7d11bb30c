/// The annotations that make a bean a process in Spring Boot and Quarkus.
@NullMarked
package io.ridgeline.adapter.process;

import org.jspecify.annotations.NullMarked;
