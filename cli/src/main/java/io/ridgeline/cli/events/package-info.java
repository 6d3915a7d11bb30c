/// The commands that append, read and inspect events, streams and schemas.
@NullMarked
package io.ridgeline.cli.events;

import org.jspecify.annotations.NullMarked;
