package io.ridgeline.cli.load;

import io.ridgeline.client.AppendResult;
import io.ridgeline.client.Outcome;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.RidgelineException;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.jspecify.annotations.Nullable;

/// Stores transactions in their order, many with one disk sync (decision 70). It sends one part on
/// another thread while the caller reads the next.
final class OrderedSender {
    /// The maximum size of a call. It does not depend on the node's limit for transactions.
    private static final long RUN_BYTES_MAX = 1 << 20;

    private static final int RUN_LENGTH_MAX = 1_024;

    private final RidgelineClient client;
    private final BatchSender single;
    private final InputOrder order;
    private final boolean expectsVersions;
    private final int runLengthMax;
    private @Nullable FutureTask<Boolean> running;

    /// The number of transactions for the next call: twice as many as the node has taken.
    private int runLength = 1;

    /// @param single counts the results, and takes a transaction that has failed
    OrderedSender(
            RidgelineClient client,
            Importer.Settings settings,
            BatchSender single,
            InputOrder order) {
        this.client = client;
        this.single = single;
        this.order = order;
        this.expectsVersions = settings.isExact();
        this.runLengthMax = settings.order() == Importer.Order.SEQUENTIAL ? 1 : RUN_LENGTH_MAX;
    }

    /// Begins to store a part once the one before it is stored.
    ///
    /// @param part transactions that have no id twice
    /// @throws BatchSender.Stopped if an earlier transaction has failed
    void send(List<Batch> part) throws InterruptedException {
        drain();
        single.requireRunning();
        running = new FutureTask<>(() -> store(part));
        Thread.startVirtualThread(running);
    }

    /// Waits until the last part is stored, or has failed.
    void drain() throws InterruptedException {
        FutureTask<Boolean> last = running;
        running = null;
        try {
            if (last != null) {
                last.get();
            }
        } catch (ExecutionException e) {
            if (!(e.getCause() instanceof BatchSender.Stopped)) {
                throw new IllegalStateException(e.getCause());
            }
        }
    }

    private boolean store(List<Batch> part) throws InterruptedException {
        order.beginPart();
        for (int next = 0; next < part.size(); ) {
            single.requireRunning();
            List<Batch> run = nextRun(part.subList(next, part.size()));
            int done = storeFirst(run);
            next += done;
            runLength = done < run.size() ? 2 * done : Math.max(runLength, 2 * done);
        }
        return true;
    }

    private List<Batch> nextRun(List<Batch> waiting) {
        int length = 1;
        long bytes = waiting.getFirst().bytes();
        while (length < Math.min(Math.min(runLength, runLengthMax), waiting.size())) {
            bytes += waiting.get(length).bytes();
            if (bytes > RUN_BYTES_MAX) {
                break;
            }
            length++;
        }
        return waiting.subList(0, length);
    }

    /// {@return the number of transactions, from the first, that are stored or have failed}
    private int storeFirst(List<Batch> run) throws InterruptedException {
        boolean mayBeStored = false;
        if (run.size() > 1) {
            try {
                List<AppendResult> results =
                        client.appendInOrder(
                                run.stream()
                                        .map(each -> each.toAppend(client, expectsVersions))
                                        .toList());
                for (int i = 0; i < results.size(); i++) {
                    single.onStored(run.get(i), results.get(i), false);
                }
                return results.size();
            } catch (RidgelineException e) {
                mayBeStored = e.outcome() == Outcome.UNKNOWN;
            }
        }
        // Alone, a transaction is repeated, split or refused.
        single.send(run.getFirst(), mayBeStored);
        single.drain();
        return 1;
    }
}
