/// Tests of the auto-configuration.
@NullMarked
package io.ridgeline.spring;

import org.jspecify.annotations.NullMarked;
