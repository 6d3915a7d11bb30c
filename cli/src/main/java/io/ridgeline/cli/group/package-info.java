/// The commands that create, show, operate and join consumer groups.
@NullMarked
package io.ridgeline.cli.group;

import org.jspecify.annotations.NullMarked;
