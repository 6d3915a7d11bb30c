package io.ridgeline.cli.load;

import io.ridgeline.client.Append;
import io.ridgeline.client.AppendResult;
import io.ridgeline.client.ErrorCode;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.RidgelineException;
import io.ridgeline.input.InputEvent;
import io.ridgeline.input.InputException;
import io.ridgeline.input.TimerLine;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.function.Consumer;

/// Sets the timers of an import, paused. Each has a transaction of its own with its id, so a repeat
/// never arms it again, whatever the earlier import has done. For one thread.
final class TimerSender {
    private static final int IN_FLIGHT_MAX = 64;
    private static final long IN_FLIGHT_BYTES_MAX = 16L << 20;

    private record Sent(InputEvent line, Future<AppendResult> result) {}

    private final RidgelineClient client;
    private final boolean dryRun;
    private final Consumer<InputException> onRefusal;
    private final Queue<Sent> inFlight = new ArrayDeque<>();
    private long inFlightBytes;
    private long set;
    private long duplicates;

    /// @param onRefusal is told of an invalid line, and of one that a dry run finds to be refused
    TimerSender(RidgelineClient client, boolean dryRun, Consumer<InputException> onRefusal) {
        this.client = client;
        this.dryRun = dryRun;
        this.onRefusal = onRefusal;
    }

    /// {@return the number of timers that were set, or in a dry run would be accepted}
    long set() {
        return set;
    }

    /// {@return the number of timers whose ids the cluster had before}
    long duplicates() {
        return duplicates;
    }

    /// Sends the timer of a [TimerLine]. Waits while too many are in flight.
    ///
    /// @throws BatchSender.Stopped if an earlier one has failed
    void send(InputEvent line) throws InterruptedException {
        Append append = client.append(line.stream()).partitionKey(line.partitionKey());
        try {
            append.timer(TimerLine.parse(line).paused());
        } catch (InputException e) {
            onRefusal.accept(e);
            return;
        }
        while (inFlight.size() >= IN_FLIGHT_MAX || inFlightBytes >= IN_FLIGHT_BYTES_MAX) {
            awaitOldest();
        }
        if (dryRun) {
            append.expect(BatchSender.IMPOSSIBLE);
        }
        inFlight.add(new Sent(line, append.sendAsync()));
        inFlightBytes += Batch.size(line);
    }

    /// Waits for all answers.
    ///
    /// @throws BatchSender.Stopped if a timer has failed
    void drain() throws InterruptedException {
        while (!inFlight.isEmpty()) {
            awaitOldest();
        }
    }

    private void awaitOldest() throws InterruptedException {
        Sent sent = inFlight.remove();
        inFlightBytes -= Batch.size(sent.line);
        try {
            if (sent.result.get().isDuplicate()) {
                duplicates++;
            } else {
                set++;
            }
        } catch (ExecutionException e) {
            if (!(e.getCause() instanceof RidgelineException failure)) {
                throw new IllegalStateException(e);
            }
            onFailure(sent.line, failure);
        }
    }

    private void onFailure(InputEvent line, RidgelineException failure) {
        if (failure.code() == ErrorCode.EVENT_ID_CONFLICT) {
            // The cluster has the original of the timer, as it does after a restore.
            duplicates++;
        } else if (dryRun && failure.code() == ErrorCode.VERSION_CONFLICT) {
            set++;
        } else if (dryRun && BatchSender.isAboutAnEvent(failure)) {
            onRefusal.accept(
                    new InputException(line.number(), String.valueOf(failure.getMessage())));
        } else {
            throw new BatchSender.Stopped(Batch.of(List.of(line)), failure);
        }
    }
}
