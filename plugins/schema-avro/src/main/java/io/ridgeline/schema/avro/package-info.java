/// A schema format plugin: Apache Avro.
@NullMarked
package io.ridgeline.schema.avro;

import org.jspecify.annotations.NullMarked;
