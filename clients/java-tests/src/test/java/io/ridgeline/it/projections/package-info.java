/// Tests of read models in SQL, on real databases.
@NullMarked
package io.ridgeline.it.projections;

import org.jspecify.annotations.NullMarked;
