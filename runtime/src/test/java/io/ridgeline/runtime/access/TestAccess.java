package io.ridgeline.runtime.access;

import java.util.List;
import java.util.Set;

/// Callers for tests.
public final class TestAccess {
    private TestAccess() {}

    /// {@return the access of a trimmer with one prefix}
    public static CallAccess limitedTo(String prefix) {
        return new CallAccess(
                new User("tenant", Set.of(Role.TRIMMER), List.of(prefix)),
                "",
                new SharedKeys(List.of(), false),
                (_, _) -> {});
    }
}
