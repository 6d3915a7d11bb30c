package io.ridgeline.engine.command;

import io.ridgeline.spi.NodeId;
import org.jspecify.annotations.Nullable;

/// The result of an [AdminCommand].
public sealed interface CommandResult {

    /// The command was executed, and its effect is confirmed.
    record Done() implements CommandResult {}

    /// Nothing was changed.
    ///
    /// @param reason the explanation for the operator
    record Refused(Kind kind, String reason) implements CommandResult {
        /// The last change of the configuration is not confirmed.
        public static final Refused BUSY =
                new Refused(Kind.BUSY, "another change is not confirmed yet; try again");

        /// The disk has no space for the entry of the command.
        public static final Refused DISK_FULL =
                new Refused(Kind.DISK_FULL, "the disk is full; free some space");

        /// The causes of refusals.
        public enum Kind {
            /// Another change is under way.
            BUSY,
            /// A replica is catching up, or is being repaired.
            CATCHING_UP,
            /// Too few replicas are in contact and intact.
            REPLICAS_UNAVAILABLE,
            /// The command names a node, an event or a number that does not fit the partition.
            INVALID,
            /// The partition or the replica is in a state that only an operator can change.
            WRONG_STATE,

            /// The disk has no space for the command.
            DISK_FULL,
            /// The command was given up after its time limit.
            TIMED_OUT
        }

        /// {@return whether the same command can succeed within a second or so}
        public boolean isTransient() {
            return switch (kind) {
                case BUSY, CATCHING_UP, REPLICAS_UNAVAILABLE -> true;
                case INVALID, WRONG_STATE, DISK_FULL, TIMED_OUT -> false;
            };
        }
    }

    /// Only the coordinator can execute the command.
    record NotCoordinator(@Nullable NodeId coordinator) implements CommandResult {}

    /// The command was started, but its outcome is not known here.
    record Unknown(String reason) implements CommandResult {}
}
