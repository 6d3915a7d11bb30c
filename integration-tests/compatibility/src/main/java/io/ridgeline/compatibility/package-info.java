/// Checks a build against what the manual of the last release shows, and generates the references
/// of commands and keys.
///
/// `run-class` runs the code from its sources, so it uses only the JDK and the jar of the CLI.
@NullMarked
package io.ridgeline.compatibility;

import org.jspecify.annotations.NullMarked;
