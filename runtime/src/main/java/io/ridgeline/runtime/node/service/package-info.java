/// The application's beans, and the gRPC services, which only delegate to the features.
@NullMarked
package io.ridgeline.runtime.node.service;

import org.jspecify.annotations.NullMarked;
