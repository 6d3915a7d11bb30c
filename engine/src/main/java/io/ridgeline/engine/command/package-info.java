/// The commands of operators, and their results. The package `admin` executes them.
@NullMarked
package io.ridgeline.engine.command;

import org.jspecify.annotations.NullMarked;
