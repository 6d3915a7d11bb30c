package com.example.cart;

import io.ridgeline.adapter.projection.On;
import io.ridgeline.adapter.projection.OnErased;
import io.ridgeline.adapter.projection.Projection;
import io.ridgeline.adapter.projection.ReadModels;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.projection.Erased;
import io.ridgeline.client.projection.ReadModel;
import io.ridgeline.client.typed.TypedAggregates;
import io.ridgeline.client.typed.TypedClient;
import java.util.List;
import java.util.Map;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.http.HttpStatus;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.stereotype.Component;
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
    @Component @Projection(name = "popular", streamPrefixes = "cart-", tables = "popular.sql")
    record Popular(JdbcClient db) {
        @On void on(ItemAdded event, RecordedEvent stored) {
            db.sql("INSERT INTO added VALUES (?, ?, ?)").params(stored.stream(), stored.version(), event.item()).update();
        }
        @OnErased void on(Erased notice) {
            notice.versions().forEach(erased -> db.sql("DELETE FROM added WHERE cart = ? AND version BETWEEN ? AND ?")
                    .params(notice.stream(), erased.first(), erased.last()).update());
        }
    }
    private final TypedAggregates<Cart, Event> carts;
    private final ReadModel popular;

    Shop(TypedClient typed, ReadModels models) {
        carts = typed.events(Event.class).aggregates(new Cart(0), Cart::apply).build();
        popular = models.of(Popular.class);
    }
    @PostMapping("/carts/{id}/items/{item}") Cart add(@PathVariable String id, @PathVariable String item) {
        var result = carts.execute("cart-" + id, cart -> List.of(new ItemAdded(item)));
        popular.after(result.position());   // the next query sees this item
        return result.state();
    }
    @PostMapping("/carts/{id}/checkout") void checkOut(@PathVariable String id) {
        carts.execute("cart-" + id, Cart::checkOut);
    }
    @GetMapping("/popular") List<Map<String, Integer>> popular() {
        return popular.query("SELECT item, count(*) FROM added GROUP BY item ORDER BY 2 DESC, 1",
                row -> Map.of(row.getString(1), row.getInt(2)));
    }

    public static void main(String[] args) { SpringApplication.run(Shop.class, args); }
}
