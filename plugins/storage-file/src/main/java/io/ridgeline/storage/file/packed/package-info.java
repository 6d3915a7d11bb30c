/// The file format of packed segments: entries in small compressed blocks, each of which can be
/// replaced by itself (decision 23).
@NullMarked
package io.ridgeline.storage.file.packed;

import org.jspecify.annotations.NullMarked;
