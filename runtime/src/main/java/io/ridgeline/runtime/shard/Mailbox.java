package io.ridgeline.runtime.shard;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Passes inputs from any thread to the thread that owns a shard. While the owner sleeps, another
/// thread can acquire the shard and run an input itself.
///
/// Waking a thread costs more than everything else here, so the owner is woken only if it sleeps
/// and no other thread holds the shard.
///
/// The queue itself is unbounded. Its senders limit what they put into it: the memory for appends,
/// and the memory for messages of peers.
final class Mailbox {
    /// The current holder of the shard. Setting it publishes the previous holder's writes.
    private enum Holder {
        /// The thread of the [ShardLoop].
        OWNER,
        /// A thread that runs inputs inline.
        CALLER,
        /// The owner sleeps, and no other thread holds the shard.
        NONE
    }

    private final ConcurrentLinkedQueue<ShardInput> inputs = new ConcurrentLinkedQueue<>();
    // These two belong to the holder. Their inputs are older than those of the queue.
    private final Deque<ShardInput> setAside = new ArrayDeque<>();
    private final Deque<ShardInput> restored = new ArrayDeque<>();

    private final AtomicReference<Holder> holder = new AtomicReference<>(Holder.OWNER);
    private volatile @Nullable Thread owner;

    /// Whether the owner is awake and waits for a caller to release the shard.
    private volatile boolean ownerWaits;

    /// Whether a read may have been added since the last [#takeReads] or [#forgetReads].
    private volatile boolean hasNewReads;

    /// Whether the owner holds the shard, and sleeps until a read arrives.
    private volatile boolean ownerAwaitsReads;

    /// Sets the owner. Called once, before it takes the first input.
    void setOwner(Thread thread) {
        owner = thread;
    }

    /// Adds an input. It may wait until [#wake] or [#tryAcquire] is called.
    void add(ShardInput input) {
        inputs.add(input);
        if (input.isReadOnly()) {
            hasNewReads = true;
        }
    }

    void wake() {
        // Reads first: while the owner is busy, senders do not contend for the cache line.
        if (holder.get() == Holder.NONE && holder.compareAndSet(Holder.NONE, Holder.OWNER)) {
            LockSupport.unpark(owner);
        } else {
            wakeForReads();
        }
    }

    /// Wakes an owner that serves reads during a sync, if there are any.
    void wakeForReads() {
        if (ownerAwaitsReads && hasNewReads) {
            LockSupport.unpark(owner);
        }
    }

    /// Removes the inputs that only serve reads, and keeps the order of the others. Called by the
    /// holder.
    List<ShardInput> takeReads() {
        hasNewReads = false;
        List<ShardInput> reads = new ArrayList<>();
        for (Iterator<ShardInput> each = inputs.iterator(); each.hasNext(); ) {
            ShardInput input = each.next();
            if (input.isReadOnly()) {
                each.remove();
                reads.add(input);
            }
        }
        return reads;
    }

    /// {@return whether a read has arrived since the last call, or that of [#takeReads]} Called by
    /// the holder.
    boolean forgetReads() {
        boolean had = hasNewReads;
        hasNewReads = false;
        return had;
    }

    /// Sleeps with the shard until a read arrives, the thread is unparked, or the time is over.
    /// Called by the owner.
    void awaitReads(long nanos) {
        ownerAwaitsReads = true;
        if (!hasNewReads) {
            LockSupport.parkNanos(this, nanos);
        }
        ownerAwaitsReads = false;
    }

    /// {@return whether nobody holds the shard}
    boolean isFree() {
        return holder.get() == Holder.NONE;
    }

    /// Acquires the shard for the calling thread if the owner sleeps. Otherwise the holder will see
    /// all inputs so far.
    ///
    /// @return whether it was acquired; then the caller must [#release] it
    boolean tryAcquire() {
        return holder.get() == Holder.NONE && holder.compareAndSet(Holder.NONE, Holder.CALLER);
    }

    /// Releases the shard.
    ///
    /// @param wakeOwner whether the owner has work to do although the queue may be empty
    void release(boolean wakeOwner) {
        if (wakeOwner) {
            // Passed on directly: another caller could acquire the shard first, and would not wake
            // the owner.
            holder.set(Holder.OWNER);
            LockSupport.unpark(owner);
            return;
        }
        holder.set(Holder.NONE);
        // A put while the caller held the shard did not wake the owner.
        if (ownerWaits || !inputs.isEmpty()) {
            wake();
        }
    }

    /// {@return the waiting inputs, oldest first, which stay in the queue}
    ///
    /// Called by the holder.
    Iterable<ShardInput> waiting() {
        return restored.isEmpty()
                ? inputs
                : Stream.concat(restored.stream(), inputs.stream()).toList();
    }

    /// {@return the input if there is exactly one, or null} Called by the holder.
    @Nullable ShardInput only() {
        Iterator<ShardInput> each = waiting().iterator();
        ShardInput first = each.hasNext() ? each.next() : null;
        return each.hasNext() ? null : first;
    }

    /// Keeps an input that was removed, until [#restore]. Called by the holder.
    void setAside(ShardInput input) {
        setAside.add(input);
    }

    boolean hasSetAside() {
        return !setAside.isEmpty();
    }

    /// {@return whether an input that was set aside has not been removed again}
    boolean hasKept() {
        return hasSetAside() || !restored.isEmpty();
    }

    /// Puts the inputs that were set aside before all others. Called by the holder.
    void restore() {
        while (!setAside.isEmpty()) {
            restored.addFirst(setAside.removeLast());
        }
    }

    /// {@return the oldest input, or null}
    ///
    /// Called by the holder.
    @Nullable ShardInput peek() {
        return restored.isEmpty() ? inputs.peek() : restored.peek();
    }

    /// Removes the oldest input. Called by the holder.
    @Nullable ShardInput poll() {
        return restored.isEmpty() ? inputs.poll() : restored.poll();
    }

    boolean isEmpty() {
        return inputs.isEmpty() && restored.isEmpty();
    }

    /// Releases the shard and sleeps until there is an input, [#wake] is called, or the time is
    /// over. Then waits until no caller holds the shard. Called by the owner.
    ///
    /// @return the time at which the sleep ended, before the wait for a caller
    long await(long nanos) {
        holder.set(Holder.NONE);
        // A put before this line did not wake the owner.
        if (inputs.isEmpty()) {
            LockSupport.parkNanos(this, nanos);
        }
        long awakeAt = System.nanoTime();
        if (!reacquire()) {
            ownerWaits = true;
            while (!reacquire()) {
                LockSupport.park(this);
            }
            ownerWaits = false;
        }
        return awakeAt;
    }

    private boolean reacquire() {
        return holder.compareAndSet(Holder.NONE, Holder.OWNER) || holder.get() == Holder.OWNER;
    }
}
