/// Connections to a suitable server that this process owns, and transactions that are repeated
/// until they succeed.
@NullMarked
package io.ridgeline.storage.postgres.connection;

import org.jspecify.annotations.NullMarked;
