/// The build steps and the Dev Service of the client extension.
@NullMarked
package io.ridgeline.quarkus.deployment;

import org.jspecify.annotations.NullMarked;
