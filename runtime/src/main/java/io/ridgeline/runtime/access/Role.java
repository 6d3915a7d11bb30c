package io.ridgeline.runtime.access;

import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/// A role of a user. A user can have several.
public enum Role {
    /// Reads events.
    READER,
    /// Appends events, and reads them: most decisions depend on earlier events.
    WRITER,
    /// A writer that may also delete events, by trimming streams.
    TRIMMER,
    /// Erases events, without access to their content.
    ERASER,
    /// Operates the cluster, without access to events.
    OPERATOR,
    /// May do everything, with all streams.
    ADMIN;

    boolean has(Permission permission) {
        return switch (this) {
            case READER -> permission == Permission.READ;
            case WRITER -> permission == Permission.READ || permission == Permission.WRITE;
            case TRIMMER -> permission == Permission.TRIM || WRITER.has(permission);
            case ERASER -> permission == Permission.ERASE;
            case OPERATOR -> permission == Permission.OPERATE;
            case ADMIN -> true;
        };
    }

    /// {@return the role with a name, such as `writer`; empty if there is none}
    public static Optional<Role> named(String name) {
        return Stream.of(values()).filter(role -> role.toString().equals(name)).findFirst();
    }

    /// {@return the name of the role, such as `writer`}
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
