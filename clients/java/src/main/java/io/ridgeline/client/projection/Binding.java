package io.ridgeline.client.projection;

import io.ridgeline.client.ErrorCode;
import io.ridgeline.client.GroupStatus;
import java.util.Optional;

/// The tables that the group of a version feeds, as a label of that group names them. A group that
/// fed two databases would give each a part of the events.
///
/// @param id that of the [VersionFacts], which a backup keeps and a rebuild in place changes
/// @param database the name of the database, which a rebuild keeps and a restore may change
record Binding(String id, String database) {
    static final String LABEL = "projection.database";

    /// {@return the binding of a group} It has none after an instance of release 0.5.0 has joined.
    static Optional<Binding> of(GroupStatus group) {
        String[] parts = group.labels().getOrDefault(LABEL, "").split(" ", 2);
        return parts.length < 2 ? Optional.empty() : Optional.of(new Binding(parts[0], parts[1]));
    }

    String label() {
        return id + " " + database;
    }

    /// Checks whether these tables may join a group. Rebuilt or moved ones take it over once the
    /// others have no instance.
    ///
    /// @param wasFed whether any member has written to these tables
    /// @return the reason to wait; empty if there is none
    /// @throws ProjectionException if the group belongs to another database
    Optional<ProjectionException> obstacle(
            GroupStatus group, Definition definition, boolean wasFed) {
        Binding other = of(group).orElse(null);
        if (other == null ? wasFed : equals(other)) {
            return Optional.empty();
        } else if (other != null && !other.id.equals(id) && !other.database.equals(database)) {
            throw new ProjectionException(
                    ErrorCode.COMMAND_REFUSED,
                    "its group belongs to the database %s, not to %s; give one of the two projections another name, or if that database is no longer used, run 'ridgeline projection retire %s %d --keep-tables'"
                            .formatted(
                                    other.database,
                                    database,
                                    definition.name(),
                                    definition.version()));
        }
        return group.memberCount() == 0
                ? Optional.empty()
                : Optional.of(
                        new ProjectionException(
                                ErrorCode.GROUP_BLOCKED,
                                "its group runs with other tables than those in this database; if they belong to another application, give one of the two projections another name"));
    }
}
