package io.ridgeline.runtime.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.api.v1.ReadResponse;
import io.ridgeline.runtime.call.UnreadResponses;
import io.ridgeline.runtime.memory.MemoryShare;
import io.ridgeline.runtime.read.Reading.Step;
import io.ridgeline.runtime.read.log.FakeReplica;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.wire.StoredEvent;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// A task whose reading follows a script, on threads that the test runs.
@NullMarked
class ReadTaskTest {
    private final Deque<Runnable> queue = new ArrayDeque<>();
    private final Deque<String> script = new ArrayDeque<>();
    private final List<String> happened = new ArrayList<>();
    private final MemoryShare memory = new MemoryShare(1_000);
    private final Client client = new Client();
    private boolean isShutDown;

    private final ReadTask<ReadResponse> task =
            new ReadTask<>(
                    client,
                    this::execute,
                    20,
                    wake -> new UnreadResponses(memory).open(wake, client::reset, false),
                    _ -> new Scripted());

    private void execute(Runnable work) {
        if (isShutDown) {
            throw new RejectedExecutionException();
        }
        queue.add(work);
    }

    private void run(String... steps) {
        script.addAll(List.of(steps));
        task.wake();
        while (!queue.isEmpty()) {
            queue.remove().run();
        }
    }

    @Test
    void aPageEndsAtItsSizeBeforeANoticeAndWithItsStep() {
        run("event event event notice event", "done");

        assertThat(happened)
                .containsExactly(
                        "page of 20", "page of 10", "notice", "page of 10", "released", "end");
    }

    @Test
    void aShortReadNeedsNoOtherThread() {
        script.addAll(List.of("event", "done"));

        task.beginShort(Runnable::run, _ -> happened.add("timed"));

        assertThat(happened).containsExactly("page of 10", "released", "end", "timed");
        assertThat(queue).isEmpty();
    }

    @Test
    void aReadThatTurnsOutLongOrMustWaitContinuesInThePool() {
        script.addAll(Collections.nCopies(4, "search"));
        task.beginShort(Runnable::run, _ -> happened.add("timed"));
        assertThat(queue).hasSize(1);

        script.add("wait");
        queue.remove().run();
        run("event", "done");

        assertThat(happened).containsExactly("timed", "page of 10", "released", "end");
    }

    @Test
    void aShortReadThatWaitsSaysNothingAboutTheDisk() {
        script.add("wait");
        task.beginShort(Runnable::run, _ -> happened.add("timed"));
        assertThat(queue).isEmpty();

        run("done");

        assertThat(happened).containsExactly("released", "end");
    }

    @Test
    void theClientGetsTheEventsBeforeAFailure() {
        run("event fail");

        assertThat(happened).containsExactly("page of 10", "released", "DAMAGED");
    }

    @Test
    void anErrorEndsTheCall() {
        run("event", "overflow");

        assertThat(happened).containsExactly("page of 10", "released", "INTERNAL");
        assertThat(task.ended()).isDone();
    }

    @Test
    void anErrorInAShortReadEndsTheCall() {
        script.add("overflow");

        task.beginShort(Runnable::run, _ -> {});

        assertThat(happened).containsExactly("released", "INTERNAL");
    }

    @Test
    void unreadResponsesStopTheTaskAndCountUntilTheClientHasThem() {
        client.stallsAfterPage = true;
        run("event", "done");
        assertThat(happened).containsExactly("page of 10");
        assertThat(memory.usedBytes()).isEqualTo(10);

        client.isStalled = false;
        run();
        assertThat(happened).containsExactly("page of 10", "released", "end");
        assertThat(memory.usedBytes()).isZero();
    }

    @Test
    void aTaskCanBeEndedWhileItsClientReadsNothing() {
        client.stallsAfterPage = true;
        run("event");
        var _ = task.ended().thenRun(() -> happened.add("ended"));
        task.end(Refusal.stopping());
        run();
        assertThat(happened).containsExactly("page of 10", "released", "ended", "NOT_READY");
        assertThat(memory.usedBytes()).isEqualTo(10);

        task.close();
        assertThat(memory.usedBytes()).isZero();
    }

    @Test
    void aClientThatHasLeftGetsNoEnd() {
        run("wait");
        task.close();
        run();

        assertThat(happened).containsExactly("released");
    }

    @Test
    void aNewTaskIsRefusedWhileTheNodeStops() {
        isShutDown = true;
        run();

        assertThat(happened).containsExactly("NOT_READY");
    }

    @Test
    void aTaskInProgressIsEndedWhenTheNodeStops() {
        script.addAll(Collections.nCopies(100, "search"));
        task.wake();
        isShutDown = true;
        run();

        assertThat(happened).containsExactly("released", "NOT_READY");
    }

    private final class Scripted implements Reading<ReadResponse> {
        @Override
        public Step step(ReadOutput<? super ReadResponse> output) {
            String step = script.remove();
            for (String action : step.split(" ", -1)) {
                switch (action) {
                    case "event" -> output.accept(FakeReplica.event(0));
                    case "notice" -> output.send(ReadResponse.getDefaultInstance());
                    case "fail" -> throw RefusedException.of(ErrorCode.DAMAGED, "broken");
                    case "overflow" -> throw new StackOverflowError();
                    default -> {}
                }
            }
            return step.equals("done") ? Step.DONE : step.equals("wait") ? Step.WAIT : Step.MORE;
        }

        @Override
        public void release() {
            happened.add("released");
        }
    }

    private final class Client implements EventReceiver<ReadResponse> {
        boolean stallsAfterPage;
        boolean isStalled;
        private int pageBytes;

        @Override
        public boolean isReady() {
            return !isStalled;
        }

        @Override
        public int onEvent(StoredEvent event) {
            pageBytes += 10;
            return pageBytes;
        }

        @Override
        public int onPage(String checkpoint) {
            int bytes = pageBytes;
            pageBytes = 0;
            isStalled = stallsAfterPage;
            happened.add("page of " + bytes);
            return bytes;
        }

        @Override
        public void onNotice(ReadResponse notice) {
            happened.add("notice");
        }

        @Override
        public void onEnd(@Nullable Refusal failure) {
            happened.add(failure == null ? "end" : failure.code().name());
        }

        @Override
        public void reset() {
            happened.add("reset");
        }
    }
}
