/// The one mapping of results, messages and events to JSON.
@NullMarked
package io.ridgeline.admin.json;

import org.jspecify.annotations.NullMarked;
