/// Requests that read: streams, keys, all events, subscriptions and the list of streams.
@NullMarked
package io.ridgeline.http.read;

import org.jspecify.annotations.NullMarked;
