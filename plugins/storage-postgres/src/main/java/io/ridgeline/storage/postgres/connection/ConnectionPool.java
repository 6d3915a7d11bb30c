package io.ridgeline.storage.postgres.connection;

import io.agroal.api.AgroalDataSource;
import io.agroal.api.configuration.supplier.AgroalDataSourceConfigurationSupplier;
import io.agroal.api.exceptionsorter.PostgreSQLExceptionSorter;
import io.agroal.api.security.NamePrincipal;
import io.agroal.api.security.SimplePassword;
import io.quarkus.agroal.DataSource.DataSourceLiteral;
import io.quarkus.arc.Arc;
import io.quarkus.runtime.Application;
import io.ridgeline.spi.config.ConfigurationException;
import io.ridgeline.spi.config.ProviderConfig;
import io.ridgeline.spi.storage.StorageException;
import io.ridgeline.spi.storage.StorageException.Kind;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.regex.Pattern;
import javax.sql.DataSource;
import org.postgresql.Driver;

/// The connections to the configured database.
public final class ConnectionPool implements AutoCloseable {
    private static final Pattern SCHEMA = Pattern.compile("[a-z_][a-z0-9_]{0,62}");
    private static final int SIZE_MAX = 20;
    private static final Duration ACQUISITION_TIMEOUT = Duration.ofSeconds(5);
    private final ProviderConfig config;
    private final AgroalDataSource connections;

    private ConnectionPool(ProviderConfig config, AgroalDataSource connections) {
        this.config = config;
        this.connections = connections;
    }

    /// Takes the datasource of Quarkus, or creates one in a process that has not started Quarkus.
    public static ConnectionPool open(ProviderConfig config) {
        // A native executable has a container even if Quarkus is not started.
        if (Application.currentApplication() != null) {
            return new ConnectionPool(
                    config,
                    Arc.container()
                            .select(AgroalDataSource.class, new DataSourceLiteral("ridgeline"))
                            .get());
        }
        String sessionSql = ServerSettings.sessionSql(schema(config));
        AgroalDataSourceConfigurationSupplier configuration =
                new AgroalDataSourceConfigurationSupplier()
                        .metricsEnabled(false)
                        .connectionPoolConfiguration(pool ->
                                pool.maxSize(SIZE_MAX)
                                        .acquisitionTimeout(ACQUISITION_TIMEOUT)
                                        // Removes connections that are lost.
                                        .exceptionSorter(new PostgreSQLExceptionSorter())
                                        .connectionFactoryConfiguration(factory ->
                                                factory.initialSql(sessionSql)
                                                        .connectionProviderClass(Driver.class)
                                                        .jdbcUrl(config.text("url"))
                                                        .principal(
                                                                new NamePrincipal(
                                                                        config.text("username")))
                                                        .credential(
                                                                new SimplePassword(
                                                                        config.text("password")))
                                                        .jdbcProperty(
                                                                "ApplicationName", "ridgeline")
                                                        .jdbcProperty("connectTimeout", "5")
                                                        .jdbcProperty("socketTimeout", "60")
                                                        .jdbcProperty("tcpKeepAlive", "true")));
        // As Quarkus does. AgroalDataSource.from looks for this class by reflection.
        return new ConnectionPool(config, new io.agroal.pool.DataSource(configuration.get()));
    }

    public DataSource dataSource() {
        return connections;
    }

    /// Requires a server that can keep what the storage promises.
    ///
    /// @throws ConfigurationException if it cannot, or if there is no connection
    public void requireUsable() throws SQLException {
        try (Connection connection = connections.getConnection()) {
            Optional<String> expected = ServerSettings.unmetRequirement(connection);
            if (expected.isPresent()) {
                throw unusable(expected.get());
            }
        }
    }

    /// Closes the idle connections, and the others when they are returned.
    public void evictAll() {
        connections.flush(AgroalDataSource.FlushMode.GRACEFUL);
    }

    /// {@return the failure that the URL leads to an unsuitable database}
    public ConfigurationException unusable(String expected) {
        return new ConfigurationException(
                "ridgeline.storage.postgres.url", withoutParameters(config), expected);
    }

    /// {@return the failure of a connection}
    public StorageException unusable(SQLException failure) {
        return new StorageException(
                Kind.FAILED,
                "cannot use %s as user \"%s\": %s"
                        .formatted(
                                withoutParameters(config),
                                config.text("username"),
                                Database.message(failure)),
                failure);
    }

    /// {@return the URL without its parameters, which may include a password}
    private static String withoutParameters(ProviderConfig config) {
        return config.text("url").replaceFirst("\\?.*", "");
    }

    @Override
    public void close() {
        connections.close();
    }

    /// {@return the configured schema}
    public static String schema(ProviderConfig config) {
        String schema = config.text("schema");
        if (!SCHEMA.matcher(schema).matches()) {
            throw new ConfigurationException(
                    "ridgeline.storage.postgres.schema",
                    schema,
                    "1 to 63 characters of a-z, 0-9 and _, not beginning with a digit");
        }
        return schema;
    }
}
