package io.ridgeline.it.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.client.Position;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.projection.ProjectionBuilder;
import io.ridgeline.client.projection.ReadModel;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.h2.jdbcx.JdbcDataSource;

/// A projection of each kind that lists the ids of the load's events, while the nodes change their
/// release.
final class StoredIds implements AutoCloseable {
    static final String NAME = "ids";

    private static final Duration PATIENCE = Duration.ofMinutes(2);

    private final List<ReadModel> models;

    StoredIds(RidgelineClient client) {
        JdbcDataSource database = new JdbcDataSource();
        database.setURL("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1");
        models =
                List.of(
                        start(ReadModel.builder(client, database, NAME, 1)),
                        start(ReadModel.builder(client, database, NAME, 2).byStream()));
    }

    private static ReadModel start(ProjectionBuilder builder) {
        return builder.streamPrefix("load-")
                .tablesSql("CREATE TABLE ids (id VARCHAR(36))")
                .onEvent((event, sql) ->
                        sql.batch("INSERT INTO ids VALUES (?)", event.id().toString()))
                .ignoreErasures()
                .timeout(PATIENCE)
                .build()
                .start();
    }

    /// Waits until both have all acknowledged events.
    void catchUp() {
        models.forEach(model -> model.after(Position.START));
    }

    /// Requires that both have each of the events once, and no other.
    void assertHave(List<RecordedEvent> events) {
        catchUp();
        for (ReadModel model : models) {
            assertThat(model.query("SELECT id FROM ids ORDER BY id", row -> row.getString(1)))
                    .isEqualTo(events.stream().map(each -> each.id().toString()).sorted().toList());
        }
    }

    @Override
    public void close() {
        models.forEach(ReadModel::close);
    }
}
