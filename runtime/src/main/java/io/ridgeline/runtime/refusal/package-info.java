/// The errors that clients receive, and those that several features share.
@NullMarked
package io.ridgeline.runtime.refusal;

import org.jspecify.annotations.NullMarked;
