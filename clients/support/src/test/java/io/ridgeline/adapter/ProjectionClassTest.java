package io.ridgeline.adapter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ridgeline.adapter.projection.On;
import io.ridgeline.adapter.projection.OnErased;
import io.ridgeline.adapter.projection.Projection;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.projection.Erased;
import io.ridgeline.client.projection.Tables;
import java.lang.reflect.Method;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ProjectionClassTest {
    sealed interface Event {}

    record Placed() implements Event {}

    interface Base {
        @On
        default void inherited(Placed event, Tables sql, RecordedEvent recorded) {}
    }

    @Projection(name = "valid", tables = "t.sql")
    static class Valid implements Base {
        @On
        void any(RecordedEvent event) {}

        @OnErased
        void erased(Erased notice) {}
    }

    @Projection(name = "silent", tables = "t.sql")
    static class Silent implements Base {}

    static class WrongEvent extends Valid {
        @On
        void on(String event) {}
    }

    static class Returning extends Valid {
        @On
        CompletableFuture<Void> on(Event event) {
            return new CompletableFuture<>();
        }
    }

    @Test
    void inheritedHandlersCount() {
        assertThat(new ProjectionClass(Valid.class).methods())
                .map(Method::getName)
                .containsExactly("any", "inherited", "erased");
    }

    @Test
    void mistakesAreNamed() {
        Map.of(
                        Base.class, "has no @Projection",
                        Silent.class, "needs either a method with @OnErased",
                        WrongEvent.class, "WrongEvent.on takes [String], expected a record",
                        Returning.class, "Returning.on must return void")
                .forEach((type, text) ->
                        assertThatThrownBy(() -> new ProjectionClass(type))
                                .hasMessageContaining(text));
    }
}
