package io.ridgeline.client.projection;

import io.ridgeline.client.ErrorCode;
import java.sql.SQLException;
import java.sql.SQLRecoverableException;
import java.sql.SQLTransientConnectionException;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Tells the failures of a database from those of a handler, by the `SQLException`s among their
/// causes.
final class SqlFailures {
    private static final int CAUSES_MAX = 20;

    /// Lost connections, lacking resources, shutdowns, failing disks, and a primary that has become
    /// a standby. The codes with 900 and 901 are those of H2.
    private static final Pattern OUTAGE =
            Pattern.compile("08...|53...|57P..|58...|25006|90031|90067|90098|90121");

    /// MariaDB's codes for a full disk, a shutdown, a read-only server, and a killed connection.
    private static final Set<Integer> MARIADB_OUTAGES =
            Set.of(1021, 1053, 1114, 1290, 1792, 1836, 1927);

    /// Deadlocks, failures to serialize, and timeouts of locks.
    private static final Pattern CONFLICT = Pattern.compile("40001|40P01|55P03|HYT00");

    private static final int MARIADB_LOCK_TIMEOUT = 1205;

    private SqlFailures() {}

    /// {@return whether the database may be unable to work} Drivers report some mistakes in the
    /// same way, so a failure of the application's statements needs a probe to confirm it.
    static boolean suggestsOutage(Throwable failure) {
        if (failure instanceof ProjectionException judged
                && judged.code() == ErrorCode.INVALID_REQUEST) {
            return false;
        }
        return causes(failure).stream()
                .anyMatch(cause ->
                        cause instanceof SQLTransientConnectionException
                                || cause instanceof SQLRecoverableException
                                || OUTAGE.matcher(String.valueOf(cause.getSQLState())).matches()
                                || MARIADB_OUTAGES.contains(cause.getErrorCode()));
    }

    /// {@return whether another transaction was in the way}
    static boolean isConflict(Throwable failure) {
        return causes(failure).stream()
                .anyMatch(cause ->
                        CONFLICT.matcher(String.valueOf(cause.getSQLState())).matches()
                                || cause.getErrorCode() == MARIADB_LOCK_TIMEOUT);
    }

    /// {@return whether PostgreSQL has ended a transaction that paused for too long}
    static boolean wasIdle(Throwable failure) {
        return causes(failure).stream().anyMatch(cause -> "25P03".equals(cause.getSQLState()));
    }

    /// {@return whether the same work may succeed later}
    static boolean mayPass(Throwable failure) {
        return suggestsOutage(failure) || isConflict(failure);
    }

    /// {@return the first line of the innermost error of the database} Further lines, and the
    /// errors of batches, can quote events.
    static String describe(Throwable failure) {
        List<SQLException> causes = causes(failure);
        Throwable cause = causes.isEmpty() ? failure : causes.get(causes.size() - 1);
        return Objects.requireNonNullElse(cause.getMessage(), cause.toString())
                .lines()
                .findFirst()
                .orElse("");
    }

    private static List<SQLException> causes(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(CAUSES_MAX)
                .filter(SQLException.class::isInstance)
                .map(SQLException.class::cast)
                .toList();
    }
}
