/// Buckets and their logs: the entries in memory, and the transaction that makes them durable.
@NullMarked
package io.ridgeline.storage.postgres.log;

import org.jspecify.annotations.NullMarked;
