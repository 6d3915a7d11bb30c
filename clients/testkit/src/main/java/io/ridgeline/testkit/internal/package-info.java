/// Loads and runs nodes apart from the application. Not for applications: anything here can change
/// in any release.
@NullMarked
package io.ridgeline.testkit.internal;

import org.jspecify.annotations.NullMarked;
