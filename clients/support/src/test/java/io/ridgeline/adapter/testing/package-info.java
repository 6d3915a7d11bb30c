/// The clusters and checks with which the adapters run the official suites.
@NullMarked
package io.ridgeline.adapter.testing;

import org.jspecify.annotations.NullMarked;
