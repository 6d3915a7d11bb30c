package com.example.cart;

import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import io.ridgeline.client.typed.TypedAggregates;
import io.ridgeline.client.typed.TypedClient;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.LoggerFactory;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.http.HttpStatus;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.server.ResponseStatusException;

@SpringBootApplication @RestController
public class Shop {
    sealed interface Event {}
    record ItemAdded(String item) implements Event {}
    record CheckedOut() implements Event {}
    record Cart(int items) {
        Cart apply(Event event) { return new Cart(event instanceof ItemAdded ? items + 1 : 0); }
        List<Event> checkOut() {
            if (items == 0) throw new ResponseStatusException(HttpStatus.CONFLICT, "the cart is empty");
            return List.of(new CheckedOut());
        }
    }
    private final TypedAggregates<Cart, Event> carts;
    private final Map<String, Integer> popular = new ConcurrentHashMap<>();

    Shop(RidgelineClient client, TypedClient typed) {
        var events = typed.events(Event.class);
        carts = events.aggregates(new Cart(0), Cart::apply).build();
        client.subscribe(Source.all()).streamPrefix("cart-").start(events.forSubscription((event, stored) -> {
            if (event instanceof ItemAdded added) popular.merge(added.item(), 1, Integer::sum);
        })).done().whenComplete((none, e) -> LoggerFactory.getLogger(Shop.class).warn("the projection has ended", e));
    }
    @PostMapping("/carts/{id}/items/{item}") Cart add(@PathVariable String id, @PathVariable String item) {
        return carts.execute("cart-" + id, cart -> List.of(new ItemAdded(item))).state();
    }
    @PostMapping("/carts/{id}/checkout") void checkOut(@PathVariable String id) {
        carts.execute("cart-" + id, Cart::checkOut);
    }
    @GetMapping("/popular") Map<String, Integer> popular() { return popular; }

    public static void main(String[] args) { SpringApplication.run(Shop.class, args); }
}
