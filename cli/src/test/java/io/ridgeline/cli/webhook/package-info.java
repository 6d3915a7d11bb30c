/// Tests of webhooks that need no node.
@NullMarked
package io.ridgeline.cli.webhook;

import org.jspecify.annotations.NullMarked;
