/// The places that keep the files of backups.
@NullMarked
package io.ridgeline.cli.backup.store;

import org.jspecify.annotations.NullMarked;
