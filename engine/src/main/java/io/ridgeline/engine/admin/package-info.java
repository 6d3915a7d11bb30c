/// Executes the commands of operators. Each command has one handler, which checks it step by step
/// and then acts; [io.ridgeline.engine.admin.Commands] chooses the handler.
@NullMarked
package io.ridgeline.engine.admin;

import org.jspecify.annotations.NullMarked;
