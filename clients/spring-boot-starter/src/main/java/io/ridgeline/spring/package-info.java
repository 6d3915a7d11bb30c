/// Configures a Ridgeline client in Spring Boot applications.
@NullMarked
package io.ridgeline.spring;

import org.jspecify.annotations.NullMarked;
