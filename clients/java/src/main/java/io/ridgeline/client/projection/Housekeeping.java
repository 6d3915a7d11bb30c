package io.ridgeline.client.projection;

import io.ridgeline.client.ClientHooks;
import io.ridgeline.client.NotFoundException;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.RidgelineException;
import io.ridgeline.client.internal.Loggers;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/// Drops the tables of versions that are being retired, and collects the warnings of a projection.
/// One thread runs it, and any may ask for the warnings.
final class Housekeeping {
    private static final System.Logger LOG = Loggers.PROJECTIONS;
    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(2);

    /// The list of all groups can be long.
    private static final long LIST_NANOS = TimeUnit.SECONDS.toNanos(20);

    /// The rounds for which a retirement without tables here is left to another server, whose
    /// database may have the same name.
    private static final int ABSENT_ROUNDS = 5;

    private final RidgelineClient client;
    private final Definition definition;
    private final Database database;
    private final VersionSchemas schemas;
    private volatile List<String> warnings = List.of();
    private long dueAtNanos = System.nanoTime();
    private long listDueAtNanos = System.nanoTime();
    private boolean isFailing;

    /// The other versions of this database, also those that have only a group left.
    private final SortedSet<Integer> others = new TreeSet<>();

    /// By version, the rounds in which it has awaited its drop without tables here.
    private final Map<Integer, Integer> absentRounds = new HashMap<>();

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
            List<Integer> stored = schemas.versions();
            others.addAll(stored);
            addListedVersions();
            others.remove(definition.version());
            for (int version : List.copyOf(others)) {
                inspect(version, stored.contains(version)).ifPresent(found::add);
            }
            found.stream()
                    .filter(warning -> !warnings.contains(warning))
                    .forEach(warning ->
                            LOG.log(System.Logger.Level.WARNING, definition + ": " + warning));
            warnings = List.copyOf(found);
            isFailing = false;
        } catch (Exception e) {
            if (!isFailing
                    && !ClientHooks.of(client).isClosed()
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

    private void addListedVersions() {
        if (System.nanoTime() - listDueAtNanos >= 0) {
            listDueAtNanos = System.nanoTime() + LIST_NANOS;
            Projections.of(client).list().stream()
                    .filter(each -> each.name().equals(definition.name()))
                    .filter(each ->
                            Binding.of(each.group())
                                    .filter(binding -> binding.database().equals(database.name()))
                                    .isPresent())
                    .forEach(each -> others.add(each.version()));
        }
    }

    /// {@return a warning about another version}
    private Optional<String> inspect(int version, boolean isStored) throws Exception {
        Optional<ProjectionVersion> found = find(version);
        if (found.filter(ProjectionVersion::awaitsDrop).isEmpty()) {
            absentRounds.remove(version);
        }
        if (found.isEmpty()) {
            others.remove(version);
            // A version that is starting has its tables before its group.
            if (isStored && schemas.wasFed(version) && find(version).isEmpty()) {
                return Optional.of(
                        "version %d has no group, so erasures do not reach it; drop the schema %s"
                                .formatted(version, database.schemaOf(version)));
            }
        } else if (isElsewhere(found.get(), isStored)) {
            others.remove(version);
        } else if (found.get().awaitsDrop()) {
            if (!isStored && absentRounds.merge(version, 1, Integer::sum) <= ABSENT_ROUNDS) {
                return Optional.empty();
            }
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

    /// A version that was refused here has empty tables, which are not those to retire.
    private boolean isElsewhere(ProjectionVersion other, boolean isStored) throws Exception {
        return Binding.of(other.group())
                        .filter(binding -> !binding.database().equals(database.name()))
                        .isPresent()
                && !(isStored && schemas.wasFed(other.version()));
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
