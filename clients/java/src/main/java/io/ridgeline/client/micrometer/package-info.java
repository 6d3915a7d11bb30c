/// Publishes the metrics of a client to Micrometer. The application must have Micrometer as a
/// dependency.
@NullMarked
package io.ridgeline.client.micrometer;

import org.jspecify.annotations.NullMarked;
