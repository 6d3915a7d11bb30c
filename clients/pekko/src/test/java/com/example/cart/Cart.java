package com.example.cart;

import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.javadsl.Effect;
import org.apache.pekko.persistence.typed.javadsl.EventHandler;
import org.apache.pekko.persistence.typed.javadsl.EventSourcedBehavior;
import org.apache.pekko.persistence.typed.javadsl.RetentionCriteria;

/// A shopping cart, which cannot change after its checkout. Each command is answered with the
/// resulting state.
public final class Cart extends EventSourcedBehavior<Cart.Command, Cart.Event, Cart.State> {
    /// Marks the types that are serialized as JSON.
    public interface Stored {}

    public sealed interface Command {
        ActorRef<State> replyTo();
    }

    public record Add(String item, int quantity, ActorRef<State> replyTo) implements Command {}

    public record CheckOut(String customer, ActorRef<State> replyTo) implements Command {}

    public sealed interface Event extends Stored {}

    public record Added(String item, int quantity) implements Event {}

    public record CheckedOut(String customer, int items) implements Event {}

    public record State(Map<String, Integer> items, boolean checkedOut) implements Stored {
        State with(Added event) {
            Map<String, Integer> more = new TreeMap<>(items);
            more.merge(event.item(), event.quantity(), Integer::sum);
            return new State(more, false);
        }
    }

    Cart(String id) {
        super(PersistenceId.of("cart", id));
    }

    @Override
    public State emptyState() {
        return new State(Map.of(), false);
    }

    @Override
    public CommandHandler<Command, Event, State> commandHandler() {
        var handlers = newCommandHandlerBuilder();
        handlers.forState(State::checkedOut)
                .onAnyCommand((state, command) -> Effect().reply(command.replyTo(), state));
        handlers.forAnyState()
                .onCommand(Add.class, add -> persist(add, new Added(add.item(), add.quantity())))
                .onCommand(
                        CheckOut.class,
                        (state, command) ->
                                persist(
                                        command,
                                        new CheckedOut(command.customer(), state.items().size())));
        return handlers.build();
    }

    private Effect<Event, State> persist(Command command, Event event) {
        return Effect().persist(event).thenReply(command.replyTo(), state -> state);
    }

    @Override
    public EventHandler<State, Event> eventHandler() {
        return (state, event) ->
                event instanceof Added added ? state.with(added) : new State(state.items(), true);
    }

    @Override
    public Set<String> tagsFor(Event event) {
        return event instanceof CheckedOut ? Set.of("orders") : Set.of();
    }

    @Override
    public RetentionCriteria retentionCriteria() {
        return RetentionCriteria.snapshotEvery(3, 1).withDeleteEventsOnSnapshot();
    }
}
