/// Superclasses of beans that are in another package.
@NullMarked
package io.ridgeline.spring.elsewhere;

import org.jspecify.annotations.NullMarked;
