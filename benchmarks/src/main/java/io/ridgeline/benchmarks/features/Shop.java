package io.ridgeline.benchmarks.features;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.ridgeline.client.process.ProcessState;
import io.ridgeline.client.typed.EventTag;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// The events and states of the application. The baselines map the same records with Jackson.
final class Shop {
    static final String TYPE = "Ordered";
    static final Total ZERO = new Total(0, 0);

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final int LINES_KEPT = 1_000;

    sealed interface Event {}

    record Line(String sku, String title, int count, long cents) {}

    record Ordered(
            @EventTag("customer") String customer,
            String reference,
            String address,
            List<Line> lines)
            implements Event {}

    record Total(int orders, long cents) {
        Total apply(Event event) {
            return new Total(orders + 1, cents + firstLine(event).cents());
        }
    }

    /// A state of about 100 KB.
    record LastLines(List<Line> lines) {
        LastLines apply(Event event) {
            return new LastLines(
                    Stream.concat(
                                    lines.stream().skip(lines.size() / LINES_KEPT),
                                    Stream.of(firstLine(event)))
                            .toList());
        }
    }

    sealed interface CheckoutEvent {}

    record Confirmed(String reference) implements CheckoutEvent {}

    record Checkout(boolean hasEnded) implements ProcessState<Checkout, CheckoutEvent> {
        @Override
        public Checkout apply(CheckoutEvent event) {
            return new Checkout(true);
        }
    }

    private Shop() {}

    static Line firstLine(Event event) {
        return ((Ordered) event).lines().getFirst();
    }

    /// {@return an event as imports and the HTTP API take it}
    static Map<String, Object> input(String stream, Ordered order) {
        Map<String, String> tags = Map.of("customer", order.customer());
        return Map.of("stream", stream, "type", TYPE, "tags", tags, "data", order);
    }

    static byte[] json(Object value) {
        try {
            return JSON.writeValueAsBytes(value);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static String text(Object value) {
        return new String(json(value), StandardCharsets.UTF_8);
    }

    static Ordered decode(byte[] json) throws IOException {
        return JSON.readValue(json, Ordered.class);
    }
}
