/// Batches of statements, small queries, and the form in which texts are stored.
@NullMarked
package io.ridgeline.storage.postgres.sql;

import org.jspecify.annotations.NullMarked;
