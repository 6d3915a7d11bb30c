/// Creates and migrates the tables of a node.
@NullMarked
package io.ridgeline.storage.postgres.schema;

import org.jspecify.annotations.NullMarked;
