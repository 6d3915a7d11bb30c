/// The forms of values that the client, the commands and all fronts of a node share: ids, times,
/// positions, prefixes, page tokens, reserved names, CloudEvents, and the kinds of errors. Not for
/// applications: anything here can change in any release.
@NullMarked
package io.ridgeline.api.forms;

import org.jspecify.annotations.NullMarked;
