/// The settings and the errors that all commands of the server share.
@NullMarked
package io.ridgeline.server.command;

import org.jspecify.annotations.NullMarked;
