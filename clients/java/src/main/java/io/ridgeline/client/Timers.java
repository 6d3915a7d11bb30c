package io.ridgeline.client;

import io.grpc.MethodDescriptor;
import io.ridgeline.api.forms.Ids;
import io.ridgeline.api.v1.ListTimersRequest;
import io.ridgeline.api.v1.ListTimersResponse;
import io.ridgeline.api.v1.ResumeTimersRequest;
import io.ridgeline.api.v1.TimerRequest;
import io.ridgeline.api.v1.TimerResponse;
import io.ridgeline.api.v1.TimersGrpc;
import io.ridgeline.client.internal.UnaryCalls;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// Lists pending timers, and lets operators cancel, fire and resume them. Applications set and
/// cancel timers in an [Append]. Thread-safe.
///
/// All methods block, are safe to repeat, and throw [RidgelineException]. Lists need the role
/// `reader` or `operator`, and include everything that was acknowledged before the call. Commands
/// need the role `operator`, and are audited.
public final class Timers {
    private final UnaryCalls calls;

    Timers(UnaryCalls calls) {
        this.calls = calls;
    }

    /// {@return the pending timers of a stream whose partition key is its name, the earliest first}
    public List<PendingTimer> pending(String stream) {
        return pending(stream, "");
    }

    /// {@return the pending timers of a stream, the earliest first}
    ///
    /// @param partitionKey the partition key of the stream; empty if it is the stream's name
    public List<PendingTimer> pending(String stream, String partitionKey) {
        return list().ofStream(stream, partitionKey).stream()
                .sorted(Comparator.comparing(PendingTimer::dueAt).thenComparing(PendingTimer::name))
                .toList();
    }

    /// {@return the pending timer with the given name in a stream; empty if there is none}
    ///
    /// @param partitionKey the partition key of the stream; empty if it is the stream's name
    public Optional<PendingTimer> find(String stream, String partitionKey, String name) {
        return list().ofStream(stream, partitionKey).stream()
                .filter(timer -> timer.name().equals(name))
                .findFirst();
    }

    /// {@return a listing of the pending timers of all streams to which the user has access}
    /// Nothing is fetched yet.
    public TimerListing list() {
        return new TimerListing(this::page, ListTimersRequest.getDefaultInstance());
    }

    private ListTimersResponse page(ListTimersRequest request) {
        return send(TimersGrpc.getListTimersMethod(), request, false);
    }

    /// Cancels a timer. A later timer with the same name is left alone.
    ///
    /// @return false if the timer had already fired, or was cancelled or replaced, possibly by an
    ///   earlier attempt of this call whose answer was lost
    public boolean cancel(PendingTimer timer) {
        return command(TimersGrpc.getCancelTimerMethod(), timer);
    }

    /// Appends the event of a timer now, even if it is paused or not due. A later timer with the
    /// same name is left alone.
    ///
    /// @return false if the timer had already fired, or was cancelled or replaced, possibly by an
    ///   earlier attempt of this call whose answer was lost
    public boolean fire(PendingTimer timer) {
        return command(TimersGrpc.getFireTimerMethod(), timer);
    }

    private boolean command(
            MethodDescriptor<TimerRequest, TimerResponse> method, PendingTimer timer) {
        TimerRequest request =
                TimerRequest.newBuilder()
                        .setStream(timer.stream())
                        .setPartitionKey(timer.partitionKey())
                        .setName(timer.name())
                        .setId(Ids.encode(timer.id()))
                        .build();
        return send(method, request, true).hasTimer();
    }

    /// Resumes the timers that are paused after a restore, a recovery, an import or a jump of the
    /// clocks. Needs access to all streams, and a quorum of every partition.
    ///
    /// @return human-readable reasons for the pause that this call has cleared; imported timers are
    ///   not among them
    public List<String> resume() {
        return List.copyOf(
                send(
                                TimersGrpc.getResumeTimersMethod(),
                                ResumeTimersRequest.getDefaultInstance(),
                                true)
                        .getDoubtsList());
    }

    private <Q, R> R send(MethodDescriptor<Q, R> method, Q request, boolean isCommand) {
        return RidgelineException.await(
                calls.lengthy(method, request, isCommand),
                isCommand
                        ? RidgelineException.COMMAND_INTERRUPTED
                        : RidgelineException.INTERRUPTED);
    }
}
