/// A Ridgeline client for Quarkus applications.
@NullMarked
package io.ridgeline.quarkus;

import org.jspecify.annotations.NullMarked;
