/// The streams `$ce-CATEGORY` and `$et-TYPE`, whose links are computed while they are read.
@NullMarked
package io.ridgeline.kurrentdb.link;

import org.jspecify.annotations.NullMarked;
