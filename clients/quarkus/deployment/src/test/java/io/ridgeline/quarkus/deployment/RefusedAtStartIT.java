package io.ridgeline.quarkus.deployment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import io.quarkus.test.QuarkusUnitTest;
import io.ridgeline.adapter.group.ConsumerGroup;
import io.ridgeline.client.RecordedEvent;
import jakarta.transaction.TransactionScoped;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// The mistakes with [ConsumerGroup] that only show at run time. One start reports them all.
class RefusedAtStartIT {
    private static final String[] PROBLEMS = {
        "missing cannot resolve key \"${app.absent}\"",
        "empty cannot resolve types \"${app.absent:}\": the result is empty",
        "names group same",
        "$InactiveScope.on has a bean of the scope @TransactionScoped"
    };

    @RegisterExtension
    static final QuarkusUnitTest APPLICATION =
            new QuarkusUnitTest()
                    .withEmptyApplication()
                    .overrideConfigKey("quarkus.http.test-port", "0")
                    .assertException(
                            failure -> assertThat(failure).hasMessageContainingAll(PROBLEMS));

    @Test
    void theStartFails() {
        fail("the application has started");
    }

    static class Placeholders {
        @ConsumerGroup(name = "missing", key = "${app.absent}")
        void missing(RecordedEvent event) {}

        @ConsumerGroup(name = "empty", types = "${app.absent:}")
        void empty(RecordedEvent event) {}

        @ConsumerGroup(name = "same")
        void literal(RecordedEvent event) {}

        @ConsumerGroup(name = "${app.absent:same}")
        void resolved(RecordedEvent event) {}
    }

    @TransactionScoped
    static class InactiveScope {
        @ConsumerGroup(name = "scope")
        void on(RecordedEvent event) {}
    }
}
