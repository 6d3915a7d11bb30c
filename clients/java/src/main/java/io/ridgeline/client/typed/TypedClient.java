package io.ridgeline.client.typed;

import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.internal.Libraries;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;

/// A client whose events are records. Spring Boot and Quarkus provide one as a bean, with the
/// application's mapper and its beans of [EventTypes]. Thread-safe.
///
/// ```java
/// TypedAggregates<Cart, CartEvent> carts =
///         TypedClient.of(client).events(CartEvent.class).aggregates(Cart.EMPTY, Cart::apply).build();
/// carts.execute("cart-7", cart -> List.of(new ItemAdded("tea")));
/// ```
public final class TypedClient {
    private static final boolean HAS_JACKSON_3 =
            Libraries.has("tools.jackson.databind.json.JsonMapper");
    private static final boolean HAS_JACKSON_2 =
            Libraries.has("com.fasterxml.jackson.databind.ObjectMapper");

    private final RidgelineClient client;
    private final JsonMapping json;
    private final Map<Class<?>, EventTypes<?>> declared;
    private final QueryCheck queries;

    private TypedClient(
            RidgelineClient client, JsonMapping json, Map<Class<?>, EventTypes<?>> declared) {
        this.declared = Map.copyOf(declared);
        this.client = client;
        this.json = json;
        queries = new QueryCheck(client, this.declared.values());
    }

    /// {@return a typed client with the [#defaultMapping]}
    ///
    /// @throws IllegalStateException if Jackson is not on the class path
    public static TypedClient of(RidgelineClient client) {
        return of(client, defaultMapping(), List.of());
    }

    /// {@return a typed client with the given JSON mapping and event types}
    ///
    /// @param declared the event types, with their upcasters and ignored types, that
    ///   [#events(Class)] uses for their sealed interfaces
    /// @throws IllegalArgumentException if two of them have the same interface
    public static TypedClient of(
            RidgelineClient client,
            JsonMapping json,
            Collection<? extends EventTypes<?>> declared) {
        Map<Class<?>, EventTypes<?>> byRoot = new HashMap<>();
        for (EventTypes<?> types : declared) {
            if (byRoot.put(types.root(), types) != null) {
                throw new IllegalArgumentException(
                        "there are two EventTypes of " + types.root().getName());
            }
        }
        return new TypedClient(client, json, byRoot);
    }

    /// {@return a new mapping with Jackson 3, or else with Jackson 2}
    ///
    /// @throws IllegalStateException if neither is on the class path
    public static JsonMapping defaultMapping() {
        if (HAS_JACKSON_3) {
            return new Jackson3Mapping();
        } else if (HAS_JACKSON_2) {
            return new Jackson2Mapping();
        }
        throw new IllegalStateException(
                "typed events need Jackson; add the dependency tools.jackson.core:jackson-databind, or com.fasterxml.jackson.core:jackson-databind");
    }

    /// {@return an object that appends and reads the records of a sealed interface} It uses the
    /// [EventTypes] that were declared for the interface. If there are none, its records are upcast
    /// as under the other declared interfaces, and it ignores the same types as the interfaces
    /// above it.
    ///
    /// @param <E> the sealed interface
    /// @throws IllegalArgumentException if [EventTypes#of] refuses the interface
    @SuppressWarnings("unchecked") // Each is stored under its own interface.
    public <E> TypedEvents<E> events(Class<E> sealed) {
        return events(
                isDeclared(sealed)
                        ? (EventTypes<E>) Objects.requireNonNull(declared.get(sealed))
                        : EventTypes.of(sealed).inheriting(declared.values()));
    }

    /// {@return an object that appends and reads the records of the [sealed
    /// hierarchy][EventTypes#familyOf] to which a record or a sealed interface belongs}
    ///
    /// @throws IllegalArgumentException if the class belongs to no valid sealed hierarchy
    public TypedEvents<?> familyOf(Class<?> event) {
        return events(EventTypes.familyOf(event, this::isDeclared));
    }

    /// Runs commands on several aggregates as one [transaction][TypedTransaction]. Blocks. See
    /// [#transaction(String, Consumer)] for the exceptions.
    ///
    /// @param body may run several times, so it must have no side effects
    public TypedTransaction.Result transaction(Consumer<TypedTransaction> body) {
        return new TypedTransaction.Result(
                client.transaction(tx -> body.accept(new TypedTransaction(tx))));
    }

    /// Runs commands on several aggregates as one [transaction][TypedTransaction] that takes effect
    /// once, however often it is repeated. Blocks. A repeat returns the events of the first
    /// attempt, even if its decisions differ.
    ///
    /// @param commandId unique among the transactions that load the same stream first, such as a
    ///   request's `Idempotency-Key`
    /// @param body may run several times, so it must have no side effects. An exception refuses the
    ///   transaction, and is passed on
    /// @throws io.ridgeline.client.VersionConflictException if other writers were faster at each
    ///   attempt
    /// @throws io.ridgeline.client.QueryConflictException likewise, for a query
    /// @throws io.ridgeline.client.IndeterminateException if the transaction may have taken effect
    public TypedTransaction.Result transaction(String commandId, Consumer<TypedTransaction> body) {
        return new TypedTransaction.Result(
                client.transaction(commandId, tx -> body.accept(new TypedTransaction(tx))));
    }

    /// {@return the JSON mapping of this client}
    public JsonMapping mapping() {
        return json;
    }

    /// {@return whether this client was given the types of a sealed interface}
    public boolean isDeclared(Class<?> sealed) {
        return declared.containsKey(sealed);
    }

    /// {@return an object that appends and reads records with the given event types}
    ///
    /// @param <E> the sealed interface
    public <E> TypedEvents<E> events(EventTypes<E> types) {
        queries.add(types);
        return new TypedEvents<>(client, json, types, queries);
    }
}
