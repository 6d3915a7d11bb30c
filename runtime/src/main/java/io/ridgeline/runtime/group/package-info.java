/// Consumer groups: checks the requests of clients, and passes them to the leader or to a member.
@NullMarked
package io.ridgeline.runtime.group;

import org.jspecify.annotations.NullMarked;
