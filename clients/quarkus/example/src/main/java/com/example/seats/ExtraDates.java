package com.example.seats;

import io.ridgeline.adapter.process.OnInput;
import io.ridgeline.adapter.process.OnTimer;
import io.ridgeline.adapter.process.ProcessManager;
import io.ridgeline.adapter.process.Processes;
import io.ridgeline.client.Position;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.process.ProcessState;
import io.ridgeline.client.typed.Changes;
import io.ridgeline.client.typed.TypedTimer;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import java.time.Duration;

/// Tells which shows need an extra date: those whose waiting list gets two guests within a day.
@Path("/shows/{show}/extra-date")
public class ExtraDates {
    sealed interface Event {}

    record Counted(int guests) implements Event {}

    record DayPassed() implements Event {}

    record Demand(int guests) implements ProcessState<Demand, Event> {
        Demand() {
            this(0);
        }

        @Override
        public Demand apply(Event event) {
            return event instanceof Counted counted ? new Demand(counted.guests()) : this;
        }

        @Override
        public boolean hasEnded() {
            return guests == 2;
        }
    }

    @ProcessManager(name = "demand", state = Demand.class, streamPrefixes = "waitlist-")
    static class Counting {
        @OnInput(keyAfter = "waitlist-")
        Changes<Event> on(Demand demand, Waitlist.Joined input) {
            return Changes.of(
                    new Counted(demand.guests() + 1),
                    TypedTimer.after("day", Duration.ofDays(1), new DayPassed()));
        }

        @OnTimer
        Changes<Event> on(Demand demand, DayPassed timer) {
            return Changes.of(new Counted(0));
        }
    }

    private final RidgelineClient client;
    private final Processes processes;

    ExtraDates(RidgelineClient client, Processes processes) {
        this.client = client;
        this.processes = processes;
    }

    /// Answers once the process has counted all guests so far.
    @GET
    public String isNeeded(@PathParam("show") String show) {
        client.group("demand.router").await(Position.START, Duration.ofSeconds(30));
        client.group("demand.decisions").await(Position.START, Duration.ofSeconds(30));
        return processes.load(Demand.class, show).hasEnded() ? "needed\n" : "not needed\n";
    }
}
