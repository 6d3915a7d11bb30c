/// Records who changed what through the admin API.
@NullMarked
package io.ridgeline.runtime.audit;

import org.jspecify.annotations.NullMarked;
