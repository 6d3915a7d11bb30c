package io.ridgeline.storage.postgres.schema;

import io.quarkus.flyway.runtime.QuarkusFlywayClassProvider;
import io.quarkus.flyway.runtime.QuarkusFlywayResourceProvider;
import io.ridgeline.spi.storage.StorageException;
import io.ridgeline.spi.storage.StorageException.Kind;
import java.nio.charset.StandardCharsets;
import java.util.List;
import javax.sql.DataSource;
import org.flywaydb.core.Flyway;
import org.flywaydb.core.api.FlywayException;
import org.flywaydb.core.api.Location;
import org.flywaydb.core.api.MigrationInfo;
import org.flywaydb.core.api.MigrationInfoService;
import org.flywaydb.core.api.MigrationVersion;
import org.flywaydb.core.api.configuration.FluentConfiguration;
import org.flywaydb.core.api.output.MigrateResult;
import org.flywaydb.core.api.resource.LoadableResource;
import org.flywaydb.core.internal.resource.classpath.ClassPathResource;

/// The tables of a node, and their version.
public final class Schema {
    private static final System.Logger LOG = System.getLogger(Schema.class.getName());

    /// The scripts that create and change the tables. Flyway cannot search the resources of a
    /// native executable.
    public static final List<String> SCRIPTS = List.of("db/ridgeline/V1__create_tables.sql");

    private final String name;
    private final Flyway flyway;

    public Schema(String name, DataSource connections) {
        this(name, connections, SCRIPTS);
    }

    /// @param scripts resources on the class path
    public Schema(String name, DataSource connections, List<String> scripts) {
        this.name = name;
        flyway = configure(name, connections, scripts).table("schema_version").load();
    }

    /// {@return the configuration of Flyway for some scripts, without the table of their history}
    static FluentConfiguration configure(
            String name, DataSource connections, List<String> scripts) {
        return Flyway.configure()
                .dataSource(connections)
                .defaultSchema(name)
                .schemas(name)
                .createSchemas(true)
                .resourceProvider(
                        new QuarkusFlywayResourceProvider(
                                scripts.stream().map(Schema::resource).toList()))
                .javaMigrationClassProvider(new QuarkusFlywayClassProvider<>(List.of()));
    }

    static StorageException failed(String name, FlywayException failure) {
        return new StorageException(
                Kind.FAILED,
                "cannot create or update the tables in the schema %s: %s"
                        .formatted(name, firstLine(failure)),
                failure);
    }

    /// Creates the tables, or brings those of an older version up to date.
    ///
    /// @throws StorageException of kind `UNKNOWN_VERSION` if a newer version of Ridgeline has
    ///   created them
    public void migrate() {
        requireKnownVersion();
        try {
            MigrateResult result = flyway.migrate();
            if (result.migrationsExecuted > 0) {
                LOG.log(
                        System.Logger.Level.INFO,
                        "created or updated the tables in the schema {0}, version {1}",
                        name,
                        result.targetSchemaVersion);
            }
        } catch (FlywayException e) {
            throw failed(name, e);
        }
    }

    /// {@return whether the tables exist}
    ///
    /// @throws StorageException of kind `UNKNOWN_VERSION` if they have another version than this
    ///   process
    public boolean isCurrent() {
        requireKnownVersion();
        MigrationInfoService migrations = flyway.info();
        if (migrations.current() == null) {
            return false;
        }
        if (migrations.pending().length > 0) {
            throw new StorageException(
                    Kind.UNKNOWN_VERSION,
                    "the tables in the schema %s have the older version %s; start the node once to update them"
                            .formatted(name, migrations.current().getVersion()));
        }
        return true;
    }

    private void requireKnownVersion() {
        MigrationInfoService migrations = flyway.info();
        MigrationInfo current = migrations.current();
        MigrationVersion newest = null;
        for (MigrationInfo each : migrations.all()) {
            if (!each.getState().isResolved()) {
                continue;
            }
            newest = each.getVersion();
        }
        if (current != null && newest != null && current.getVersion().isNewerThan(newest)) {
            throw new StorageException(
                    Kind.UNKNOWN_VERSION,
                    "the tables in the schema %s have version %s, but this version of Ridgeline knows only %s; use a newer one"
                            .formatted(name, current.getVersion(), newest));
        }
    }

    private static LoadableResource resource(String script) {
        String folder = script.substring(0, script.lastIndexOf('/'));
        return new ClassPathResource(
                Location.fromPath("classpath:", folder),
                script,
                Schema.class.getClassLoader(),
                StandardCharsets.UTF_8);
    }

    private static String firstLine(Exception failure) {
        return String.valueOf(failure.getMessage()).lines().findFirst().orElse("");
    }
}
