package io.ridgeline.client.projection;

import io.ridgeline.client.RangeHandler;
import io.ridgeline.client.RecordedEvent;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;

/// One version of a projection, as its builder has described it.
///
/// @param tables gives the statements that create its tables
/// @param handlesErasures false if it has said that it need not
/// @param timeout of waits and queries
/// @param idleMax the longest pause within a transaction of its handlers
record Definition(
        String name,
        int version,
        List<String> streamPrefixes,
        List<String> types,
        boolean isByStream,
        boolean allowsTrimmed,
        boolean handlesErasures,
        Function<Dialect, List<String>> tables,
        Handler handler,
        Duration timeout,
        Duration idleMax) {
    /// Changes the tables.
    interface Handler {
        /// Applies new events and notices, in their order.
        void apply(List<RecordedEvent> events, Tables sql) throws Exception;

        /// Makes the tables agree with a rebuild that gets the placeholder of a skipped event.
        ///
        /// @param passed the ordinal up to which the tables have the events of its stream
        /// @return false if it cannot
        default boolean takeOut(RecordedEvent placeholder, long passed, Tables sql)
                throws SQLException {
            return false;
        }

        /// {@return whether the application writes the statements}
        default boolean runsApplicationSql() {
            return true;
        }

        /// {@return facts in the tables that an operator should know}
        default List<String> warnings(Tables sql) throws SQLException {
            return List.of();
        }
    }

    String group() {
        return ProjectionVersion.groupOf(name, version);
    }

    int rangeCount() {
        return isByStream ? RangeHandler.SHARED_RANGES : 1;
    }

    @Override
    public String toString() {
        return ProjectionVersion.describe(name, version);
    }
}
