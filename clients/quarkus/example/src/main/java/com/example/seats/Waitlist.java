package com.example.seats;

import io.ridgeline.adapter.group.ConsumerGroup;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.typed.EventTypes;
import io.ridgeline.client.typed.TypedAggregates;
import io.ridgeline.client.typed.TypedClient;
import io.ridgeline.client.typed.TypedResult;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;

/// The waiting lists of shows, with records as events.
@Path("/shows/{show}/waitlist")
public class Waitlist {
    sealed interface Event {}

    record Joined(String guest, Instant at) implements Event {}

    private final RidgelineClient client;
    private final TypedAggregates<Integer, Event> lengths;
    private final Set<String> greeted = new ConcurrentSkipListSet<>();

    Waitlist(RidgelineClient client, TypedClient typed) {
        this.client = client;
        lengths = typed.events(Event.class).aggregates(0, (length, event) -> length + 1).build();
    }

    /// Another program logs its reminders in the same streams.
    @Produces
    @Singleton
    static EventTypes<Event> types() {
        return EventTypes.of(Event.class).ignoring("Reminded");
    }

    /// Adds a guest. The response has the guest's place in the list, and all greeted guests.
    @POST
    public String join(@PathParam("show") String show, String guest) {
        TypedResult<Integer, Event> result =
                lengths.execute(
                        "waitlist-" + show, length -> List.of(new Joined(guest, Instant.now())));
        client.group("greetings").await(result.position(), Duration.ofSeconds(30));
        return "place " + result.state() + ", greeted " + greeted + "\n";
    }

    @ConsumerGroup(name = "greetings", streamPrefixes = "waitlist-")
    void greet(Joined joined) {
        greeted.add(joined.guest());
    }
}
