/// Tests of the fixture for decisions.
@NullMarked
package io.ridgeline.client.testing;

import org.jspecify.annotations.NullMarked;
