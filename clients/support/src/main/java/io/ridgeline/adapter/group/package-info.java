/// The annotation that declares the handler of a consumer group in Spring Boot and Quarkus.
@NullMarked
package io.ridgeline.adapter.group;

import org.jspecify.annotations.NullMarked;
