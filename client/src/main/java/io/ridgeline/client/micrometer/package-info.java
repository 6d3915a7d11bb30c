/// The metrics of a client in Micrometer, which the application must bring.
@NullMarked
package io.ridgeline.client.micrometer;

import org.jspecify.annotations.NullMarked;
