/// Fixtures that test decisions and processes without a server.
@NullMarked
package io.ridgeline.client.testing;

import org.jspecify.annotations.NullMarked;
