package com.example.seats;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ridgeline.client.Append;
import io.ridgeline.client.EventData;
import io.ridgeline.client.Expect;
import io.ridgeline.client.Position;
import io.ridgeline.client.Query;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.VersionConflictException;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.core.Response;
import java.time.Duration;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// Reserves seats. Each seat has a stream, and the seats of a show share a partition key.
@Path("/shows/{show}/seats")
public class SeatResource {
    private final RidgelineClient client;

    SeatResource(RidgelineClient client) {
        this.client = client;
    }

    /// Reserves all of the seats, or none if one is taken.
    ///
    /// @param seats separated by commas
    @PUT
    @Path("{seats}")
    public Response reserve(
            @PathParam("show") String show, @PathParam("seats") String seats, String guest) {
        Append append = client.append("show-" + show).partitionKey("show-" + show);
        for (String seat : new TreeSet<>(List.of(seats.split(",", -1)))) {
            append.stream("seat-" + seat)
                    .expect(Expect.noStream())
                    .event(EventData.of("SeatReserved", "text/plain", guest.getBytes(UTF_8)));
        }
        try {
            append.send();
            return Response.noContent().build();
        } catch (VersionConflictException e) {
            return Response.status(Response.Status.CONFLICT)
                    .entity(e.stream() + " is taken\n")
                    .build();
        }
    }

    /// Lists the reservations, oldest first.
    @GET
    public String reservations(@PathParam("show") String show) {
        return client.key("show-" + show).read(Query.ofTypes("SeatReserved")).events().stream()
                .map(event -> event.stream() + " " + event.dataText() + "\n")
                .collect(Collectors.joining());
    }

    /// Lists the tickets, once those of all earlier reservations are issued.
    @GET
    @Path("tickets")
    public String tickets(@PathParam("show") String show) {
        client.group("tickets").await(Position.START, Duration.ofSeconds(30));
        return client.key("show-" + show).read(Query.ofTypes("TicketIssued")).events().stream()
                .map(event -> event.stream() + " " + event.dataText() + "\n")
                .sorted()
                .collect(Collectors.joining());
    }
}
