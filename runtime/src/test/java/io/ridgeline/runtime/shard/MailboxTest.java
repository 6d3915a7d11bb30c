package io.ridgeline.runtime.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.engine.shard.Shard;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class MailboxTest {
    /// After a lost wake-up the owner would sleep for an hour, and the test would time out.
    @Test
    @Timeout(value = 60, unit = TimeUnit.SECONDS)
    void noWakeUpIsLostWhileTheOwnerFallsAsleep() throws InterruptedException {
        int senders = 4;
        int each = 20_000;
        Mailbox mailbox = new Mailbox();
        AtomicLong taken = new AtomicLong();
        Thread owner =
                new Thread(() -> {
                    mailbox.setOwner(Thread.currentThread());
                    while (taken.get() < (long) senders * each) {
                        while (mailbox.poll() != null) {
                            taken.incrementAndGet();
                        }
                        if (taken.get() < (long) senders * each) {
                            mailbox.await(TimeUnit.HOURS.toNanos(1));
                        }
                    }
                });
        owner.start();
        List<Thread> threads = new ArrayList<>();
        for (int i = 0; i < senders; i++) {
            Thread sender =
                    new Thread(() -> {
                        for (int n = 0; n < each; n++) {
                            mailbox.add((shard, nowNanos) -> {});
                            mailbox.wake();
                            if (n % 16 == 0) {
                                // Gives the owner time to fall asleep.
                                LockSupport.parkNanos(1);
                            }
                        }
                    });
            threads.add(sender);
            sender.start();
        }
        for (Thread thread : threads) {
            thread.join();
        }
        owner.join();
        assertThat(taken.get()).isEqualTo((long) senders * each);
    }

    /// Senders run inputs inline if they can, and else put them into the mailbox. Only the mailbox
    /// protects the counter. Each sender's inputs must run in order.
    @Test
    @Timeout(value = 60, unit = TimeUnit.SECONDS)
    void onlyOneThreadHoldsTheShardAndNoInputIsLost() throws InterruptedException {
        int senders = 3;
        int each = 30_000;
        Mailbox mailbox = new Mailbox();
        int[] done = new int[1];
        int[] last = new int[senders];
        AtomicLong inlineInputs = new AtomicLong();
        AtomicLong disorder = new AtomicLong();
        Thread owner =
                new Thread(() -> {
                    mailbox.setOwner(Thread.currentThread());
                    while (done[0] < senders * each) {
                        ShardInput input = mailbox.poll();
                        if (input != null) {
                            input.bytes();
                        } else {
                            mailbox.await(TimeUnit.HOURS.toNanos(1));
                        }
                    }
                });
        owner.start();
        List<Thread> threads = new ArrayList<>();
        for (int i = 0; i < senders; i++) {
            int sender = i;
            Thread thread =
                    new Thread(() -> {
                        for (int n = 1; n <= each; n++) {
                            int number = n;
                            ShardInput input =
                                    new Work(() -> {
                                        done[0]++;
                                        if (last[sender] != number - 1) {
                                            disorder.incrementAndGet();
                                        }
                                        last[sender] = number;
                                    });
                            mailbox.add(input);
                            if (mailbox.tryAcquire()) {
                                ShardInput only = mailbox.only();
                                if (only != null) {
                                    inlineInputs.incrementAndGet();
                                    mailbox.poll();
                                    only.bytes();
                                }
                                mailbox.release(done[0] == senders * each);
                            }
                            if (n % 16 == 0) {
                                LockSupport.parkNanos(1);
                            }
                        }
                    });
            threads.add(thread);
            thread.start();
        }
        for (Thread thread : threads) {
            thread.join();
        }
        owner.join();
        assertThat(done[0]).isEqualTo(senders * each);
        assertThat(disorder).hasValue(0);
        assertThat(inlineInputs).hasPositiveValue();
    }

    /// An input that runs when its size is queried, so that the test needs no shard.
    private record Work(Runnable task) implements ShardInput {
        @Override
        public void apply(Shard shard, long nowNanos) {
            throw new IllegalStateException();
        }

        @Override
        public int bytes() {
            task.run();
            return 0;
        }
    }

    /// The owner's sleep may end while a caller still holds the shard.
    @Test
    @Timeout(value = 60, unit = TimeUnit.SECONDS)
    void theOwnerWaitsUntilACallerReleasesTheShard() throws InterruptedException {
        Mailbox mailbox = new Mailbox();
        AtomicLong awake = new AtomicLong();
        Thread owner =
                new Thread(() -> {
                    mailbox.setOwner(Thread.currentThread());
                    mailbox.await(TimeUnit.HOURS.toNanos(1));
                    awake.set(System.nanoTime());
                });
        owner.start();
        while (!mailbox.tryAcquire()) {
            Thread.onSpinWait();
        }
        for (int n = 0; n < 100; n++) {
            // Simulates the end of the sleep.
            LockSupport.unpark(owner);
            LockSupport.parkNanos(100_000);
        }
        long left = System.nanoTime();
        mailbox.release(false);
        owner.join();
        assertThat(awake.get()).isGreaterThanOrEqualTo(left);
    }
}
