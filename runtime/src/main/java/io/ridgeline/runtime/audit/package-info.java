/// The audit log of admin operations.
@NullMarked
package io.ridgeline.runtime.audit;

import org.jspecify.annotations.NullMarked;
