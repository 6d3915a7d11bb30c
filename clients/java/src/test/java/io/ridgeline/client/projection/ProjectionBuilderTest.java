package io.ridgeline.client.projection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ridgeline.client.RidgelineClient;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ProjectionBuilderTest {
    private static final Transactions UNUSED =
            new Transactions() {
                @Override
                public <T extends @Nullable Object> T run(Work<T> work) {
                    throw new AssertionError("the database is used before the start");
                }
            };

    sealed interface Order {
        record Closed() implements Order {}
    }

    sealed interface Shop {
        record Closed() implements Shop {}
    }

    private final RidgelineClient client = RidgelineClient.connect("127.0.0.1:1");

    @AfterEach
    void close() {
        client.close();
    }

    private ProjectionBuilder orders() {
        return ReadModel.builder(client, UNUSED, "orders", 2)
                .tablesSql("CREATE TABLE orders (id INT)")
                .on(Order.Closed.class, (event, recorded, sql) -> {});
    }

    @Test
    void aProjectionMustSayWhatItDoesAboutErasures() {
        assertThatThrownBy(orders()::build)
                .hasMessageContaining(
                        "version 2 of projection orders would keep the data of erased events");
        assertThat(orders().ignoreErasures().build().group()).isEqualTo("orders.v2");
    }

    @Test
    void twoRecordsOfOneTypeAreRefused() {
        assertThatThrownBy(
                        orders().ignoreErasures().on(Shop.class, (event, recorded, sql) -> {})
                                ::build)
                .hasMessageContaining("both have an event of the type Closed");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "Orders", "a_b", "1st", "a; DROP SCHEMA b", "a.v1"})
    void aNameMustSuitASchema(String name) {
        assertThatThrownBy(() -> ReadModel.builder(client, UNUSED, name, 1))
                .hasMessageContaining("expected 1 to 40 characters");
    }

    @Test
    void aModelThatWasNotStartedSaysSo() {
        ReadModel model = orders().ignoreErasures().timeout(Duration.ofMillis(1)).build();

        assertThatThrownBy(() -> model.query("SELECT 1", row -> 1))
                .hasMessageContaining("it was not started");
    }
}
