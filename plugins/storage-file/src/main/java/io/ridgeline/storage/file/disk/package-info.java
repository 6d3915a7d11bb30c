/// The storage's access to the disk: an interface, which tests simulate, its real implementation,
/// and small files that survive power cuts.
@NullMarked
package io.ridgeline.storage.file.disk;

import org.jspecify.annotations.NullMarked;
