/// The web console: a page on the management port, and the requests behind it, which the Java
/// client answers with the rights of their user (decision 26).
@NullMarked
package io.ridgeline.console;

import org.jspecify.annotations.NullMarked;
