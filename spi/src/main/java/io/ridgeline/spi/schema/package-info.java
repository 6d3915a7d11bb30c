/// The contract for schema languages, which describe the data of events.
@NullMarked
package io.ridgeline.spi.schema;

import org.jspecify.annotations.NullMarked;
