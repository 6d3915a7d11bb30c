/// The calls of the members of consumer groups.
@NullMarked
package io.ridgeline.runtime.group.member;

import org.jspecify.annotations.NullMarked;
