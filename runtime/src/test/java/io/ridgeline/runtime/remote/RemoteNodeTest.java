package io.ridgeline.runtime.remote;

import static io.smallrye.faulttolerance.api.CircuitBreakerState.CLOSED;
import static io.smallrye.faulttolerance.api.CircuitBreakerState.HALF_OPEN;
import static io.smallrye.faulttolerance.api.CircuitBreakerState.OPEN;
import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.engine.request.AppendResult;
import io.ridgeline.engine.request.AppendResult.Indeterminate;
import io.ridgeline.engine.request.AppendResult.Indeterminate.Cause;
import io.ridgeline.engine.request.Expectation;
import io.ridgeline.runtime.access.TestConfig;
import io.ridgeline.runtime.refusal.Addresses;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.remote.RemoteNode.Kind;
import io.ridgeline.runtime.remote.RemoteNode.Outcome;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.StreamKey;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.eclipse.microprofile.faulttolerance.exceptions.BulkheadException;
import org.eclipse.microprofile.faulttolerance.exceptions.CircuitBreakerOpenException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Requests to node `b`. A circuit opens when two of the last four requests were not answered.
class RemoteNodeTest {
    private static final NodeId B = new NodeId("b");
    private static final NodeId C = new NodeId("c");
    private static final PartitionId P = new PartitionId(7);
    private static final PartitionId Q = new PartitionId(8);
    private static final long PATIENT = TimeUnit.SECONDS.toNanos(2);
    private static final AppendResult TIMED_OUT = new Indeterminate(P, Cause.TIMEOUT);
    private static final AppendResult CONFLICT =
            new AppendResult.VersionConflict(
                    P, new StreamKey("s", "s"), new Expectation.NoStream(), 3);

    private static RemoteNodes targets(Duration circuitDelay) {
        return new RemoteNodes(
                TestConfig.faultTolerance(
                        Map.of(
                                "appends",
                                "3",
                                "bounds",
                                "2",
                                "circuit.requests",
                                "4",
                                "circuit.delay",
                                circuitDelay.toString())));
    }

    private static @Nullable Refusal begin(ForwardedAppend forward) {
        return forward.admit(new Addresses(node -> node + ".example.org:8080"));
    }

    private static Refusal refused(ForwardedAppend forward) {
        Refusal refusal = begin(forward);
        if (refusal == null) {
            throw new AssertionError("was let through");
        }
        return refusal;
    }

    private static void append(RemoteNodes targets, AppendResult result) {
        ForwardedAppend forward = targets.prepareForward(P, B, PATIENT);
        assertThat(begin(forward)).isNull();
        forward.onResult(result);
    }

    private static void appends(RemoteNodes targets, AppendResult... results) {
        List.of(results).forEach(result -> append(targets, result));
    }

    @Nested
    class ANodeThatDoesNotAnswer {
        private final RemoteNodes targets = targets(Duration.ofHours(1));

        @Test
        void getsNoMoreAppendsOnceTooManyHaveTimedOut() {
            appends(targets, CONFLICT, CONFLICT, TIMED_OUT);
            assertThat(targets.of(B).circuits(CLOSED)).isEqualTo(1);
            append(targets, TIMED_OUT);

            Refusal refusal = refused(targets.prepareForward(P, B, PATIENT));
            assertThat(refusal.code()).isEqualTo(ErrorCode.CIRCUIT_OPEN);
            assertThat(refusal.message())
                    .contains("node b", "partition 7", "nothing was written", "try again");
            assertThat(refusal.metadata())
                    .containsEntry("coordinator", "b")
                    .containsEntry("coordinator_address", "b.example.org:8080")
                    .containsEntry("partition", "7")
                    .containsEntry("retry_after_millis", "200");
            assertThat(targets.of(B).circuits(OPEN)).isEqualTo(1);
        }

        @Test
        void isNotAskedForBoundsEither() {
            appends(targets, TIMED_OUT, TIMED_OUT, TIMED_OUT, TIMED_OUT);

            CompletionStage<Object> asked =
                    targets.of(B)
                            .requestReadIndex(
                                    P,
                                    () -> {
                                        throw new AssertionError("was asked");
                                    });
            assertThat(failure(asked)).isInstanceOf(CircuitBreakerOpenException.class);
        }

        @Test
        void stillGetsAppendsForOtherPartitions() {
            appends(targets, TIMED_OUT, TIMED_OUT, TIMED_OUT, TIMED_OUT);

            assertThat(begin(targets.prepareForward(Q, B, PATIENT))).isNull();
            assertThat(begin(targets.prepareForward(P, C, PATIENT))).isNull();
            assertThat(begin(targets.prepareForward(P, B, PATIENT))).isNotNull();
        }

        @Test
        void isDetectedByLostConnectionsToo() {
            AppendResult lost = new Indeterminate(P, Cause.CONNECTION_LOST);
            AppendResult notReached = new AppendResult.NotCoordinator(P, B, 0, List.of());
            appends(targets, lost, lost, notReached, notReached);

            assertThat(begin(targets.prepareForward(P, B, PATIENT))).isNotNull();
        }

        @Test
        void isNotJudgedByAppendsWithAShorterTimeout() {
            for (int i = 0; i < 20; i++) {
                ForwardedAppend hasty = targets.prepareForward(P, B, PATIENT - 1);
                assertThat(begin(hasty)).isNull();
                hasty.onResult(TIMED_OUT);
            }
            assertThat(targets.of(B).circuits(CLOSED)).isEqualTo(1);

            appends(targets, TIMED_OUT, TIMED_OUT, TIMED_OUT, TIMED_OUT);
            assertThat(begin(targets.prepareForward(P, B, PATIENT - 1))).isNotNull();
        }
    }

    @Nested
    class AfterItsDelay {
        private static final Duration DELAY = Duration.ofMillis(50);

        private final RemoteNodes targets = targets(DELAY);

        private void awaitHalfOpen() {
            Awaitility.await("half open")
                    .pollInterval(Duration.ofMillis(2))
                    .until(() -> targets.of(B).circuits(HALF_OPEN) == 1);
        }

        @Test
        void anAnswerToTheTestRequestClosesTheCircuit() {
            appends(targets, TIMED_OUT, TIMED_OUT, TIMED_OUT, TIMED_OUT);
            awaitHalfOpen();

            ForwardedAppend probe = targets.prepareForward(P, B, PATIENT);
            assertThat(begin(probe)).isNull();
            assertThat(begin(targets.prepareForward(P, B, PATIENT))).isNotNull();
            probe.onResult(CONFLICT);

            assertThat(targets.of(B).circuits(CLOSED)).isEqualTo(1);
            append(targets, CONFLICT);
        }

        /// The state `OPEN` may be over before the test sees it. But only an open circuit becomes
        /// half open, and admits one further test request.
        @Test
        void aTestRequestWithoutAnswerOpensTheCircuitAgain() {
            appends(targets, TIMED_OUT, TIMED_OUT, TIMED_OUT, TIMED_OUT);
            awaitHalfOpen();

            append(targets, TIMED_OUT);

            awaitHalfOpen();
            ForwardedAppend probe = targets.prepareForward(P, B, PATIENT);
            assertThat(begin(probe)).isNull();
            assertThat(begin(targets.prepareForward(P, B, PATIENT))).isNotNull();
            probe.onResult(CONFLICT);
            append(targets, CONFLICT);
        }
    }

    static List<AppendResult> answers() {
        List<AppendResult> all = new ArrayList<>();
        all.add(CONFLICT);
        all.add(new AppendResult.NotCoordinator(P, C, 4, List.of()));
        all.add(new AppendResult.NotCoordinator(P, null, 4, List.of()));
        all.add(new AppendResult.QuorumUnavailable(P, 2, 1));
        all.add(new AppendResult.Overloaded(P, "waitingMax", 1));
        all.add(new AppendResult.StorageFull(P));
        all.add(new AppendResult.Stopping(P));
        all.add(new AppendResult.Discarded(P));
        all.add(new Indeterminate(P, Cause.DEPOSED));
        return all;
    }

    @ParameterizedTest
    @MethodSource("answers")
    void anyResponseCountsAsAnAnswer(AppendResult answer) {
        RemoteNodes targets = targets(Duration.ofHours(1));
        for (int i = 0; i < 20; i++) {
            append(targets, answer);
        }

        assertThat(targets.of(B).circuits(CLOSED)).isEqualTo(1);
        assertThat(targets.of(B).count(Kind.APPEND, Outcome.ANSWERED)).isEqualTo(20);
    }

    @Test
    void theLimitForUnansweredAppendsCoversAllPartitions() {
        RemoteNodes targets = targets(Duration.ofHours(1));
        ForwardedAppend first = targets.prepareForward(P, B, PATIENT);
        assertThat(begin(first)).isNull();
        assertThat(begin(targets.prepareForward(P, B, 1))).isNull();
        assertThat(begin(targets.prepareForward(Q, B, PATIENT))).isNull();

        Refusal refusal = refused(targets.prepareForward(P, B, PATIENT));
        assertThat(refusal.code()).isEqualTo(ErrorCode.OVERLOADED);
        assertThat(refusal.metadata())
                .containsEntry("limit", "ridgeline.fault-tolerance.appends")
                .containsKey("retry_after_millis");
        assertThat(begin(targets.prepareForward(P, C, PATIENT))).isNull();
        assertThat(targets.of(B).pendingAppends()).isEqualTo(3);

        first.onResult(CONFLICT);
        append(targets, CONFLICT);
        assertThat(targets.of(B).pendingAppends()).isEqualTo(2);
    }

    @Test
    void readIndexesThatAreNotAnsweredOpenTheCircuit() {
        RemoteNode b = targets(Duration.ofHours(1)).of(B);
        for (int i = 0; i < 4; i++) {
            assertThat(
                            failure(
                                    b.requestReadIndex(
                                            P,
                                            () ->
                                                    CompletableFuture.failedStage(
                                                            new NoAnswerException(B)))))
                    .isInstanceOf(NoAnswerException.class);
        }

        assertThat(failure(b.requestReadIndex(P, () -> CompletableFuture.completedStage("said"))))
                .isInstanceOf(CircuitBreakerOpenException.class);
        assertThat(b.circuits(OPEN)).isEqualTo(1);
        assertThat(b.count(Kind.BOUND, Outcome.FAILED)).isEqualTo(4);
    }

    @Test
    void questionsBeyondTheLimitWaitAndBeyondTwiceTheLimitAreRefused() {
        RemoteNode b = targets(Duration.ofHours(1)).of(B);
        List<CompletableFuture<String>> asked = new ArrayList<>();
        List<CompletionStage<String>> answers = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            answers.add(
                    b.requestReadIndex(
                            new PartitionId(answers.size()),
                            () -> {
                                asked.add(new CompletableFuture<>());
                                return asked.getLast();
                            }));
        }
        assertThat(asked).hasSize(2);
        assertThat(failure(b.requestReadIndex(P, CompletableFuture::new)))
                .isInstanceOf(BulkheadException.class);

        asked.getFirst().complete("first");
        assertThat(answers.getFirst()).isCompletedWithValue("first");
        assertThat(asked).hasSize(3);
        assertThat(b.count(Kind.BOUND, Outcome.ANSWERED)).isEqualTo(1);
        assertThat(b.count(Kind.BOUND, Outcome.OVERLOADED)).isEqualTo(1);
    }

    @Test
    void requestsRunOnTheCallingThreadEvenInVertx() {
        RemoteNodes targets = targets(Duration.ofHours(1));
        Vertx vertx = Vertx.vertx();
        try {
            CompletableFuture<List<String>> done = new CompletableFuture<>();
            vertx.getOrCreateContext()
                    .runOnContext(_ -> {
                        List<String> steps = new ArrayList<>();
                        appends(targets, CONFLICT, CONFLICT, CONFLICT, TIMED_OUT, TIMED_OUT);
                        steps.add(refused(targets.prepareForward(P, B, PATIENT)).code().name());
                        CompletionStage<String> _ =
                                targets.of(B)
                                        .requestReadIndex(
                                                Q,
                                                () -> {
                                                    steps.add("asked");
                                                    return CompletableFuture.completedStage("");
                                                })
                                        .whenComplete((_, _) -> steps.add("answered"));
                        done.complete(steps);
                    });
            assertThat(done)
                    .succeedsWithin(Duration.ofSeconds(30))
                    .isEqualTo(List.of("CIRCUIT_OPEN", "asked", "answered"));
        } finally {
            vertx.close().toCompletionStage().toCompletableFuture().join();
        }
    }

    @Test
    void requestsAreCountedByOutcome() {
        RemoteNodes targets = targets(Duration.ofHours(1));
        List<RemoteNode> seen = new ArrayList<>();
        targets.onNew(seen::add);
        appends(targets, CONFLICT, TIMED_OUT, TIMED_OUT, TIMED_OUT);
        assertThat(begin(targets.prepareForward(P, B, PATIENT))).isNotNull();

        assertThat(seen).containsExactly(targets.of(B));
        RemoteNode b = seen.getFirst();
        assertThat(b.count(Kind.APPEND, Outcome.ANSWERED)).isEqualTo(1);
        assertThat(b.count(Kind.APPEND, Outcome.FAILED)).isEqualTo(3);
        assertThat(b.count(Kind.APPEND, Outcome.CIRCUIT_OPEN)).isEqualTo(1);
        assertThat(b.count(Kind.APPEND, Outcome.OVERLOADED)).isZero();
        assertThat(b.count(Kind.BOUND, Outcome.ANSWERED)).isZero();
        assertThat(b.pendingAppends()).isZero();
    }

    private static Throwable failure(CompletionStage<?> stage) {
        try {
            Object value = stage.toCompletableFuture().get(30, TimeUnit.SECONDS);
            throw new AssertionError("answered: " + value);
        } catch (ExecutionException e) {
            return Objects.requireNonNull(e.getCause());
        } catch (InterruptedException | java.util.concurrent.TimeoutException e) {
            throw new AssertionError("no end", e);
        }
    }
}
