/// Consumer groups in virtual time: the real leader and dispatchers, with members, operators and
/// the checks of the rules G.
@NullMarked
package io.ridgeline.simulation.group;

import org.jspecify.annotations.NullMarked;
