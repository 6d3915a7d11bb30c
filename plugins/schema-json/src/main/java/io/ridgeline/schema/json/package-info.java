/// A schema format plugin: JSON Schema.
@NullMarked
package io.ridgeline.schema.json;

import org.jspecify.annotations.NullMarked;
