/// Real nodes for the tests of an application: [io.ridgeline.testkit.RidgelineTest] for JUnit, and
/// [io.ridgeline.testkit.TestStore] with or without it.
@NullMarked
package io.ridgeline.testkit;

import org.jspecify.annotations.NullMarked;
