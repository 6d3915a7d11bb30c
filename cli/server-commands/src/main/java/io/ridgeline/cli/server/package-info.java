/// The names, options and help of the commands that the server runs. The CLI has them in its tree,
/// and the server parses its arguments into them.
@NullMarked
package io.ridgeline.cli.server;

import org.jspecify.annotations.NullMarked;
