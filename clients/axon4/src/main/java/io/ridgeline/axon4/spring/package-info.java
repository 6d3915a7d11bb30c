/// Makes Ridgeline the event store of an application with Axon's Spring Boot starter.
@NullMarked
package io.ridgeline.axon4.spring;

import org.jspecify.annotations.NullMarked;
