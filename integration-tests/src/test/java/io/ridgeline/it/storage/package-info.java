/// Stored data after crashes, damage and full disks, in files and in PostgreSQL.
@NullMarked
package io.ridgeline.it.storage;

import org.jspecify.annotations.NullMarked;
