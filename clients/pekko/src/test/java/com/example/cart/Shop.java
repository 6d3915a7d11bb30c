package com.example.cart;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.function.Function;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.AskPattern;

/// Runs carts in an actor system.
public final class Shop implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    private final ActorSystem system;

    Shop(Config config) {
        system = ActorSystem.create("shop", config);
    }

    /// Adds tea to a cart, which grows from run to run. `-Dconfig.resource` selects the journal.
    public static void main(String[] arguments) {
        try (Shop shop = new Shop(ConfigFactory.load())) {
            System.out.println(shop.add(shop.open("alice"), "tea", 1));
        }
    }

    /// Starts the actor of a cart, which recovers its state.
    ActorRef<Cart.Command> open(String id) {
        return Adapter.spawnAnonymous(system, new Cart(id));
    }

    Cart.State add(ActorRef<Cart.Command> cart, String item, int quantity) {
        return ask(cart, replyTo -> new Cart.Add(item, quantity, replyTo));
    }

    Cart.State checkOut(ActorRef<Cart.Command> cart, String customer) {
        return ask(cart, replyTo -> new Cart.CheckOut(customer, replyTo));
    }

    private Cart.State ask(
            ActorRef<Cart.Command> cart, Function<ActorRef<Cart.State>, Cart.Command> command) {
        return AskPattern.<Cart.Command, Cart.State>ask(
                        cart, command::apply, TIMEOUT, Adapter.toTyped(system).scheduler())
                .toCompletableFuture()
                .join();
    }

    @Override
    public void close() {
        system.terminate();
        system.getWhenTerminated().toCompletableFuture().join();
    }
}
