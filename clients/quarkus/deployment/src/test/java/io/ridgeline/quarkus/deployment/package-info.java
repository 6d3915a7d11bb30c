/// Tests that build small applications with the extension.
@NullMarked
package io.ridgeline.quarkus.deployment;

import org.jspecify.annotations.NullMarked;
