package io.ridgeline.storage.postgres.status;

import io.quarkus.arc.lookup.LookupIfProperty;
import io.quarkus.narayana.jta.QuarkusTransaction;
import io.ridgeline.storage.postgres.connection.Database;
import io.smallrye.health.api.Wellness;
import jakarta.inject.Singleton;
import org.eclipse.microprofile.health.HealthCheck;
import org.eclipse.microprofile.health.HealthCheckResponse;
import org.eclipse.microprofile.health.HealthCheckResponseBuilder;
import org.hibernate.Session;

/// Shows whether the database answers and takes writes, and which node uses the schema.
@Singleton
@Wellness
@LookupIfProperty(name = "ridgeline.storage.type", stringValue = "postgres")
final class StorageCheck implements HealthCheck {
    private static final int ANSWER_MILLIS_MAX = 5_000;

    StorageCheck() {}

    @Override
    public HealthCheckResponse call() {
        HealthCheckResponseBuilder response = HealthCheckResponse.named("PostgreSQL");
        try {
            return QuarkusTransaction.requiringNew().call(() -> describeInTime(response));
        } catch (RuntimeException e) {
            return response.down().withData("error", firstLine(e)).build();
        }
    }

    /// Limits the wait for each answer of the database. A limit on the transaction would include
    /// the start of Hibernate at the first check, which takes seconds on a busy machine.
    private static HealthCheckResponse describeInTime(HealthCheckResponseBuilder response) {
        return Owner.getEntityManager()
                .unwrap(Session.class)
                .doReturningWork(
                        Database.withNetworkTimeout(ANSWER_MILLIS_MAX, _ -> describe(response))
                                ::run);
    }

    private static HealthCheckResponse describe(HealthCheckResponseBuilder response) {
        Owner owner = Owner.<Owner>findAll().singleResult();
        Object readOnly =
                Owner.getEntityManager()
                        .createNativeQuery("SELECT current_setting('transaction_read_only')")
                        .getSingleResult();
        boolean isWritable = "off".equals(readOnly);
        if (!isWritable) {
            response.withData(
                    "error",
                    "the server is a standby, or read-only; connect to the primary server");
        }
        return response.status(isWritable)
                .withData("node", owner.node)
                .withData("since", owner.openedAt.toString())
                .withData("partitions", Replica.count("indexed >= 0"))
                .build();
    }

    private static String firstLine(Throwable failure) {
        Throwable cause = failure;
        while (cause.getCause() != null) {
            cause = cause.getCause();
        }
        return String.valueOf(cause.getMessage()).lines().findFirst().orElse("");
    }
}
