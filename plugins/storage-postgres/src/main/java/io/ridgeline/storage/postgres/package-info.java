/// Stores the logs of a node in PostgreSQL: `ridgeline.storage.type=postgres`.
///
/// All changes of a bucket since the last sync form one database transaction, which
/// [io.ridgeline.storage.postgres.log.PostgresBucket] repeats until it is committed. Entries stay
/// in memory until they are confirmed, and a later transaction has written their events to a table
/// of their own. It answers queries by stream, id and type, and shows users only confirmed events.
@NullMarked
package io.ridgeline.storage.postgres;

import org.jspecify.annotations.NullMarked;
