package io.ridgeline.admin;

import io.ridgeline.admin.json.JsonFields;
import java.util.List;

/// The effect that an operation has had, or would have if it was a dry run.
public interface OperationResult {
    /// {@return the effect in one line, for people}
    String describe();

    /// {@return the effect for programs} The names of the fields are part of the public interface.
    JsonFields toJson();

    /// {@return false if there was nothing to do}
    default boolean changes() {
        return true;
    }

    /// {@return a line for each part of the effect} The commands print tables instead.
    default List<String> details() {
        return List.of();
    }

    /// {@return a line for each part that has failed, or would fail}
    default List<String> problems() {
        return List.of();
    }
}
