/// Runs nodes as child processes. Not an API for applications: it can change in any release.
@NullMarked
package io.ridgeline.launcher;

import org.jspecify.annotations.NullMarked;
