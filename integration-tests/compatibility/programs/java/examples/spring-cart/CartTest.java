package com.example.cart;

import com.example.cart.Shop.Cart;
import com.example.cart.Shop.CheckedOut;
import com.example.cart.Shop.Event;
import com.example.cart.Shop.ItemAdded;
import io.ridgeline.client.testing.DecisionFixture;
import org.junit.jupiter.api.Test;
import org.springframework.web.server.ResponseStatusException;

/// The decisions, without a server.
class CartTest {
    private final DecisionFixture<Cart, Event> cart =
            DecisionFixture.of(Event.class, new Cart(0), Cart::apply);

    @Test
    void aCartWithAnItemCanCheckOut() {
        cart.given(new ItemAdded("tea")).when(Cart::checkOut).then(new CheckedOut());
    }

    @Test
    void aCartIsEmptyAfterItsCheckout() {
        cart.given(new ItemAdded("tea"), new CheckedOut())
                .when(Cart::checkOut)
                .thenThrows(ResponseStatusException.class);
    }
}
