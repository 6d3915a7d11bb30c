package io.ridgeline.quarkus.deployment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import io.quarkus.test.QuarkusUnitTest;
import io.ridgeline.adapter.group.ConsumerGroup;
import io.ridgeline.client.RecordedEvent;
import io.smallrye.common.annotation.NonBlocking;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.inject.Singleton;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.eclipse.microprofile.faulttolerance.Asynchronous;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// The conventions of Quarkus that [ConsumerGroup] cannot follow. One build reports them all.
class RefusedAtBuildIT {
    private static final String[] PROBLEMS = {
        "$NonBlockingMethod.on must not have @NonBlocking",
        "$VirtualThread.on must not have @RunOnVirtualThread",
        "$Overridden.on must not have @RunOnVirtualThread",
        "$AsynchronousMethod.on must not be @Asynchronous",
        "$AsynchronousClass.on must not be @Asynchronous",
        "$ReturnsStage.on returns java.util.concurrent.CompletionStage, expected void",
        "$StaticMethod.on must be neither private nor static",
        "$Composed has @ConsumerGroup, but Quarkus does not compose annotations",
        "$Inner.on belongs to no bean",
        "$Inherited.on belongs to no bean",
        "$Implemented.on belongs to no bean",
        "$TwoConstructors.on belongs to no bean",
        "names group same"
    };

    @RegisterExtension
    static final QuarkusUnitTest APPLICATION =
            new QuarkusUnitTest()
                    .withEmptyApplication()
                    .overrideConfigKey("quarkus.ridgeline.devservices.enabled", "false")
                    .assertException(
                            failure -> assertThat(failure).hasMessageContainingAll(PROBLEMS));

    @Test
    void theBuildFails() {
        fail("the application has started");
    }

    static class NonBlockingMethod {
        @NonBlocking
        @ConsumerGroup(name = "non-blocking")
        void on(RecordedEvent event) {}
    }

    static class VirtualThread {
        @RunOnVirtualThread
        @ConsumerGroup(name = "virtual")
        void on(RecordedEvent event) {}
    }

    interface Overridden {
        @ConsumerGroup(name = "overridden")
        void on(RecordedEvent event);
    }

    @Singleton
    static class Overriding implements Overridden {
        @Override
        @RunOnVirtualThread
        public void on(RecordedEvent event) {}
    }

    static class AsynchronousMethod {
        @Asynchronous
        @ConsumerGroup(name = "asynchronous")
        void on(RecordedEvent event) {}
    }

    @Asynchronous
    static class AsynchronousClass {
        @ConsumerGroup(name = "asynchronous-class")
        void on(RecordedEvent event) {}
    }

    static class ReturnsStage {
        @ConsumerGroup(name = "stage")
        CompletionStage<String> on(RecordedEvent event) {
            return new CompletableFuture<>();
        }
    }

    static class StaticMethod {
        @ConsumerGroup(name = "static")
        static void on(RecordedEvent event) {}
    }

    @Retention(RetentionPolicy.RUNTIME)
    @ConsumerGroup(name = "composed")
    @interface Composed {}

    @SuppressWarnings("ClassCanBeStatic")
    class Inner {
        @ConsumerGroup(name = "inner")
        void on(RecordedEvent event) {}
    }

    abstract static class Inherited {
        @ConsumerGroup(name = "inherited")
        void on(RecordedEvent event) {}
    }

    static class SubclassWithoutScope extends Inherited {}

    interface Implemented {
        @ConsumerGroup(name = "implemented")
        default void on(RecordedEvent event) {}
    }

    static class ImplementationWithoutScope implements Implemented {}

    static class TwoConstructors {
        TwoConstructors(String text) {}

        TwoConstructors(int number) {}

        @ConsumerGroup(name = "constructors")
        void on(RecordedEvent event) {}
    }

    static class SameGroup {
        @ConsumerGroup(name = "same")
        void one(RecordedEvent event) {}

        @ConsumerGroup(name = "same")
        void other(RecordedEvent event) {}
    }
}
