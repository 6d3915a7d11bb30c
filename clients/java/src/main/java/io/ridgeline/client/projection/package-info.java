/// Read models in SQL, which consumer groups keep up to date exactly once. Start at [ReadModel].
@NullMarked
package io.ridgeline.client.projection;

import org.jspecify.annotations.NullMarked;
