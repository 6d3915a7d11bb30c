package com.example.tickets;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import io.ridgeline.client.Position;
import io.ridgeline.client.RidgelineException;
import io.ridgeline.client.projection.ProjectionException;
import java.io.IOException;
import java.util.List;

/// The HTTP routes. Bodies are plain text, and each request is safe to repeat after a 503.
record Api(BoxOffice office, Tickets tickets) implements HttpHandler {
    private static final String ID = "[a-z0-9-]{1,40}";
    private static final int BODY_BYTES_MAX = 200;

    @Override
    public void handle(HttpExchange exchange) throws IOException {
        int status = 200;
        List<String> lines;
        try {
            String body = new String(exchange.getRequestBody().readNBytes(BODY_BYTES_MAX), UTF_8);
            lines = serve(exchange.getRequestMethod(), exchange.getRequestURI().getRawPath(), body.strip());
        } catch (Refusal e) {
            status = e.status;
            lines = List.of(e.getMessage());
        } catch (RidgelineException | ProjectionException e) {
            status = 503;
            lines = List.of(e.getMessage());
        }
        try (exchange) {
            exchange.sendResponseHeaders(status, 0);
            for (String line : lines) {
                exchange.getResponseBody().write((line + "\n").getBytes(UTF_8));
            }
        }
    }

    private List<String> serve(String method, String path, String body) {
        String[] parts = path.split("/");
        switch (method + " " + path.replaceAll("(/(?:customers|shows|bookings))/" + ID, "$1/{id}")) {
            case "PUT /customers/{id}" -> office.name(parts[2], checked(body, ".{1,50}", "a name of up to 50 characters"));
            case "DELETE /customers/{id}" -> office.forget(parts[2]);
            case "PUT /shows/{id}" -> office.open(parts[2], Integer.parseInt(checked(body, "[1-9][0-9]{0,2}", "1 to 999 seats")));
            case "GET /shows/{id}" -> {
                return tickets.of(parts[2]);
            }
            case "PUT /shows/{id}/bookings/{id}" -> {
                Booking booking = new Booking(parts[2], parts[4]);
                return tickets.of(booking, office.hold(booking, checked(body, ID, "the id of a customer")));
            }
            case "PUT /shows/{id}/bookings/{id}/payment" -> {
                Booking booking = new Booking(parts[2], parts[4]);
                if (tickets.of(booking, Position.START).isEmpty()) {
                    throw new Refusal(404, "there is no such booking");
                }
                office.pay(booking);
            }
            default -> throw new Refusal(404, "there is no such route; an id has up to 40 characters a-z, 0-9 and -");
        }
        return List.of();
    }

    private static String checked(String body, String pattern, String expected) {
        if (!body.matches(pattern)) {
            throw new Refusal(400, "expected " + expected + " as the body");
        }
        return body;
    }
}
