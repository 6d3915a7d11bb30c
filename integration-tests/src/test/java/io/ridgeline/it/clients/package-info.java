/// The examples for other languages.
@NullMarked
package io.ridgeline.it.clients;

import org.jspecify.annotations.NullMarked;
