/// Sends events to a URL as CloudEvents, signed according to Standard Webhooks.
@NullMarked
package io.ridgeline.cli.webhook;

import org.jspecify.annotations.NullMarked;
