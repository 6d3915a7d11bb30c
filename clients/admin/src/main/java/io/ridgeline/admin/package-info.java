/// The operations of operators, which the commands and the console share. Each plans its change,
/// runs it through the client, and returns a record. Also the wording that all programs share.
/// Internal: any release may change these types.
@NullMarked
package io.ridgeline.admin;

import org.jspecify.annotations.NullMarked;
