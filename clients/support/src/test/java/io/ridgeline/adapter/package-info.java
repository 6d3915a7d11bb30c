/// Tests of the building blocks, against a real node.
@NullMarked
package io.ridgeline.adapter;

import org.jspecify.annotations.NullMarked;
