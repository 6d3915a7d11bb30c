/// Rules for the code of all modules.
@NullMarked
package io.ridgeline.it.architecture;

import org.jspecify.annotations.NullMarked;
