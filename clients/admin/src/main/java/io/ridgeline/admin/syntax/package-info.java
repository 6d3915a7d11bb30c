/// The syntax of the server program's commands. The server parses with it, and the CLI generates
/// the completion from it.
@NullMarked
package io.ridgeline.admin.syntax;

import org.jspecify.annotations.NullMarked;
