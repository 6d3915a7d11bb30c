/// Consumer groups.
@NullMarked
package io.ridgeline.it.groups;

import org.jspecify.annotations.NullMarked;
