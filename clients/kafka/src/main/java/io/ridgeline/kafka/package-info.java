/// A source connector for Kafka Connect, which publishes the events of a cluster in their order.
@NullMarked
package io.ridgeline.kafka;

import org.jspecify.annotations.NullMarked;
