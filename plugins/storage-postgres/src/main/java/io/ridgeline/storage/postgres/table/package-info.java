/// The SQL for the tables of entries and events.
@NullMarked
package io.ridgeline.storage.postgres.table;

import org.jspecify.annotations.NullMarked;
