/// Searches by query, by filter and for the names of streams, in memory and in the database.
@NullMarked
package io.ridgeline.storage.postgres.search;

import org.jspecify.annotations.NullMarked;
