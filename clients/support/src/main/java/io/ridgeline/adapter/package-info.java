/// Building blocks of the framework adapters. Not an API for applications: it can change in any
/// release.
@NullMarked
package io.ridgeline.adapter;

import org.jspecify.annotations.NullMarked;
