/// One table of failing calls, which the published clients of KurrentDB make in five languages.
@NullMarked
package io.ridgeline.it.kurrentdb.errors;

import org.jspecify.annotations.NullMarked;
