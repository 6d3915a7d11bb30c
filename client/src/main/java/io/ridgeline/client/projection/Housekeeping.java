package io.ridgeline.client.projection;

import io.ridgeline.client.NotFoundException;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.RidgelineException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// Drops the tables of versions that are being retired, and collects the warnings of a projection.
/// One thread runs it, and any may ask for the warnings.
final class Housekeeping {
    private static final System.Logger LOG = System.getLogger(ReadModel.class.getName());
    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final RidgelineClient client;
    private final Definition definition;
    private final Database database;
    private final VersionSchemas schemas;
    private volatile List<String> warnings = List.of();
    private long dueAtNanos = System.nanoTime();
    private boolean isFailing;

    Housekeeping(
            RidgelineClient client,
            Definition definition,
            Database database,
            VersionSchemas schemas) {
        this.client = client;
        this.definition = definition;
        this.database = database;
        this.schemas = schemas;
    }

    List<String> warnings() {
        return warnings;
    }

    void runIfDue() {
        if (System.nanoTime() - dueAtNanos < 0) {
            return;
        }
        try {
            List<String> found =
                    new ArrayList<>(database.inside(false, definition.handler()::warnings));
            for (int version : schemas.otherVersions()) {
                inspect(version).ifPresent(found::add);
            }
            found.stream()
                    .filter(warning -> !warnings.contains(warning))
                    .forEach(warning ->
                            LOG.log(System.Logger.Level.WARNING, definition + ": " + warning));
            warnings = List.copyOf(found);
            isFailing = false;
        } catch (Exception e) {
            if (!isFailing
                    && !SqlFailures.mayPass(e)
                    && !(e instanceof RidgelineException known && Projections.mayPass(known))) {
                LOG.log(
                        System.Logger.Level.WARNING,
                        definition + " cannot look after its other versions",
                        e);
            }
            isFailing = true;
        }
        dueAtNanos = System.nanoTime() + PAUSE_NANOS;
    }

    /// {@return a warning about another version}
    private Optional<String> inspect(int version) throws Exception {
        Optional<ProjectionVersion> found = find(version);
        if (found.isEmpty() && schemas.hasTables(version)) {
            return Optional.of(
                    "version %d has no group, so erasures do not reach it; drop the schema %s"
                            .formatted(version, database.schemaOf(version)));
        } else if (found.isEmpty()) {
            schemas.forget(version);
        } else if (found.get().awaitsDrop()) {
            try {
                schemas.dropTables(
                        version,
                        () -> find(version).filter(ProjectionVersion::awaitsDrop).isPresent());
            } catch (ProjectionException refusal) {
                String reason = String.valueOf(refusal.getMessage());
                found.get().markRefused(client, reason);
                return Optional.of("version %d cannot be retired: %s".formatted(version, reason));
            } catch (SQLException | RuntimeException e) {
                if (!SqlFailures.isConflict(e)) {
                    throw e;
                }
                return Optional.of(
                        "version %d is being retired, but another transaction holds locks in the schema %s"
                                .formatted(version, database.schemaOf(version)));
            }
            if (!schemas.hasTables(version)) {
                found.get().mark(client, ProjectionVersion.DROPPED);
                LOG.log(
                        System.Logger.Level.INFO,
                        "%s has dropped the tables of version %d, which is retired"
                                .formatted(definition, version));
            }
        } else if (!found.get().isRunning() && !found.get().isDropped()) {
            return Optional.of(
                    "version %1$d is neither running nor retired, and holds back retention; start it, or run 'ridgeline projection retire %2$s %1$d'"
                            .formatted(version, definition.name()));
        }
        return Optional.empty();
    }

    private Optional<ProjectionVersion> find(int version) {
        try {
            return ProjectionVersion.of(
                    client.groups().status(ProjectionVersion.groupOf(definition.name(), version)));
        } catch (NotFoundException e) {
            return Optional.empty();
        }
    }
}
