/// The HTTP API with browsers, proxies and foreign clients, and the threads of its port.
@NullMarked
package io.ridgeline.it.http;

import org.jspecify.annotations.NullMarked;
