/// Records the failures and the cost of each test class, for `.ci/report`.
@NullMarked
package io.ridgeline.testjournal;

import org.jspecify.annotations.NullMarked;
