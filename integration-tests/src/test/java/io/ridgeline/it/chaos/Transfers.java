package io.ridgeline.it.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.client.AppendAcross;
import io.ridgeline.client.Expect;
import io.ridgeline.client.IndeterminateException;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RefusedException;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import io.ridgeline.client.Subscription;
import io.ridgeline.client.VersionConflictException;
import io.ridgeline.client.WholeTransactions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;

/// Transfers money within groups of four among a million accounts, each of which has its own
/// partition key and begins with 100.
///
/// Whenever two linearizable reads of a group in a row find the same versions, its balances must
/// add up. So must those of a subscriber to whole transactions, and all balances at the end.
final class Transfers implements AutoCloseable {
    static final String PREFIX = "account-";

    private static final int GROUP_SIZE = 4;
    private static final int GROUPS = 1_000_000 / GROUP_SIZE;

    /// Half of the transfers compete for these groups.
    private static final int BUSY_GROUPS = 3;

    private static final int OPENING_BALANCE = 100;
    private static final int WRITERS = 6;
    private static final int MEANINGFUL_COUNT = 50;
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    private final List<RidgelineClient> clients;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<Future<?>> tasks = new ArrayList<>();
    private final Set<UUID> acknowledged = ConcurrentHashMap.newKeySet();
    private final AtomicInteger audits = new AtomicInteger();
    private final AtomicInteger subscribed = new AtomicInteger();
    private final Subscription subscription;
    private volatile boolean finishing;

    private record Account(String name, long version, long balance) {}

    /// Starts with a client for each node, so that all nodes drive transactions.
    Transfers(List<String> addresses, Random seeds) {
        clients =
                addresses.stream()
                        .map(first ->
                                RidgelineClient.connect(first + "," + String.join(",", addresses)))
                        .toList();
        subscription =
                clients.getFirst()
                        .subscribe(Source.all())
                        .streamPrefix(PREFIX)
                        .start(
                                WholeTransactions.resume(
                                                clients.getFirst(),
                                                "",
                                                events -> {
                                                    assertThat(sum(events))
                                                            .as("%s", events)
                                                            .isZero();
                                                    subscribed.addAndGet(events.size());
                                                })
                                        .limits(Long.MAX_VALUE, Duration.ofHours(1)));
        for (int i = 0; i <= WRITERS; i++) {
            RidgelineClient client = clients.get(i % clients.size());
            Random random = new Random(seeds.nextLong());
            Runnable step =
                    i == WRITERS
                            ? () -> audit(client, random.nextInt(BUSY_GROUPS))
                            : () -> transfer(client, random);
            tasks.add(threads.submit(() -> repeat(step)));
        }
    }

    private void repeat(Runnable step) {
        while (!finishing) {
            try {
                step.run();
            } catch (VersionConflictException | RefusedException _) {
                // Another writer was faster, or a fault is under way.
            }
        }
    }

    private static long sum(List<RecordedEvent> events) {
        return events.stream().mapToLong(event -> Long.parseLong(event.dataText())).sum();
    }

    private static Account read(RidgelineClient client, int group, int member) {
        String name = PREFIX + (group * GROUP_SIZE + member % GROUP_SIZE);
        List<RecordedEvent> events =
                client.read(Source.stream(name)).linearizable().stream().toList();
        Account account = new Account(name, events.size() - 1L, OPENING_BALANCE + sum(events));
        assertThat(account.balance).as(name).isNotNegative();
        return account;
    }

    private void transfer(RidgelineClient client, Random random) {
        int group = random.nextInt(random.nextBoolean() ? BUSY_GROUPS : GROUPS);
        int member = random.nextInt(GROUP_SIZE);
        Account from = read(client, group, member);
        Account to = read(client, group, member + random.nextInt(1, GROUP_SIZE));
        if (from.balance == 0) {
            return;
        }
        long amount = 1 + random.nextLong(from.balance);
        AppendAcross transfer =
                client.appendAcross(
                        client.append(from.name)
                                .expect(
                                        from.version < 0
                                                ? Expect.noStream()
                                                : Expect.version(from.version))
                                .event("Debited", "-" + amount),
                        client.append(to.name).event("Credited", Long.toString(amount)));
        while (!threads.isShutdown()) {
            try {
                transfer.send().parts().forEach(part -> acknowledged.addAll(part.eventIds()));
                return;
            } catch (IndeterminateException | RefusedException _) {
                // Only success and a conflict tell the outcome.
            }
        }
    }

    private void audit(RidgelineClient client, int group) {
        Supplier<List<Account>> whole =
                () ->
                        IntStream.range(0, GROUP_SIZE)
                                .mapToObj(member -> read(client, group, member))
                                .toList();
        List<Account> first = whole.get();
        if (first.equals(whole.get())) {
            assertThat(first.stream().mapToLong(Account::balance).sum())
                    .as("%s", first)
                    .isEqualTo(GROUP_SIZE * OPENING_BALANCE);
            audits.incrementAndGet();
        }
    }

    /// Waits until further transfers are acknowledged.
    void awaitMore() {
        int before = acknowledged.size();
        Awaitility.await("further transfers")
                .atMost(PATIENCE)
                .until(() ->
                        acknowledged.size() >= before + MEANINGFUL_COUNT
                                || tasks.stream().anyMatch(Future::isDone));
    }

    /// Stops the transfers after the last fault, and checks the totals.
    void finish() throws Exception {
        Awaitility.await("enough transfers and audits")
                .atMost(PATIENCE)
                .until(() ->
                        (acknowledged.size() >= 2 * MEANINGFUL_COUNT && audits.get() >= BUSY_GROUPS)
                                || tasks.stream().anyMatch(Future::isDone));
        finishing = true;
        for (Future<?> task : tasks) {
            task.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
        }
        RidgelineClient client = clients.getFirst();
        // Such a read also waits for all locks.
        List<RecordedEvent> all =
                client.read(Source.all()).streamPrefix(PREFIX).linearizable().stream().toList();
        assertThat(sum(all)).isZero();
        assertThat(all.stream().map(RecordedEvent::id).sorted().toList())
                .isEqualTo(acknowledged.stream().sorted().toList());
        Awaitility.await("the subscriber")
                .atMost(PATIENCE)
                .until(() -> subscribed.get() >= all.size() || subscription.done().isDone());
        assertThat(subscription.done()).isNotDone();
        assertThat(subscribed).hasValue(all.size());
        System.out.printf("chaos: %d transfers, %d audits%n", all.size() / 2, audits.get());
    }

    @Override
    public void close() {
        finishing = true;
        threads.shutdownNow();
        subscription.close();
        clients.forEach(RidgelineClient::close);
    }
}
