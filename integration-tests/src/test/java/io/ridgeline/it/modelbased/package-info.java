/// A test of the whole product against a model; see `docs/internals/system-tests.md`.
@NullMarked
package io.ridgeline.it.modelbased;

import org.jspecify.annotations.NullMarked;
