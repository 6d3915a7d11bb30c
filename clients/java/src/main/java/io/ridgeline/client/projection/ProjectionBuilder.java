package io.ridgeline.client.projection;

import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.typed.TypedClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Builds one version of a projection. Not thread-safe.
///
/// Handlers run in the transaction that stores their position. They may be called again for an
/// event whose transaction was rolled back, and each version calls them anew, so they must change
/// nothing but the tables. After an exception, the event is retried, and then parked.
public final class ProjectionBuilder {
    private static final Pattern NAME = Pattern.compile("[a-z][a-z0-9-]{0,39}");
    private static final int VERSION_MAX = 999_999_999;

    /// Handles the events of one record class, or of a sealed interface, for a projection.
    ///
    /// @param <E> the record or sealed interface
    @FunctionalInterface
    public interface TypedHandler<E> {
        /// Applies a decoded event to the projection's tables, in the transaction that stores its
        /// position.
        void on(E event, RecordedEvent recorded, Tables sql) throws Exception;
    }

    /// Handles the events of a projection as they are stored, without decoding them.
    @FunctionalInterface
    public interface Handler {
        /// Applies an event to the projection's tables, in the transaction that stores its
        /// position.
        void on(RecordedEvent event, Tables sql) throws Exception;
    }

    /// Handles the erasure notices of a projection.
    @FunctionalInterface
    public interface ErasureHandler {
        /// Removes everything from the tables that has come from the erased events.
        void on(Erased notice, Tables sql) throws Exception;
    }

    private final RidgelineClient client;
    private final Transactions transactions;
    private final String name;
    private final int version;
    private final List<String> streamPrefixes = new ArrayList<>();
    private final List<String> types = new ArrayList<>();
    private final List<String> scripts = new ArrayList<>();
    private final List<EventRouter.Route<?>> routes = new ArrayList<>();
    private final List<EventRouter.Step<RecordedEvent>> untyped = new ArrayList<>();
    private final List<EventRouter.Step<Erased>> erasures = new ArrayList<>();
    private Supplier<TypedClient> typed;
    private boolean isByStream;
    private boolean allowsTrimmed;
    private boolean allowsErased;
    private boolean ignoresErasures;
    private Duration timeout = Duration.ofSeconds(10);
    private Duration idleMax = Duration.ofSeconds(10);

    ProjectionBuilder(RidgelineClient client, Transactions transactions, String name, int version) {
        if (!NAME.matcher(name).matches()) {
            throw new IllegalArgumentException(
                    "the name of a projection is \"%s\", expected 1 to 40 characters a-z, 0-9 and \"-\", beginning with a letter"
                            .formatted(name));
        } else if (version < 1 || version > VERSION_MAX) {
            throw new IllegalArgumentException(
                    "projection %s has the version %d, expected 1 to %d"
                            .formatted(name, version, VERSION_MAX));
        }
        this.client = client;
        this.transactions = transactions;
        this.name = name;
        this.version = version;
        typed = () -> TypedClient.of(client);
    }

    /// Limits the projection to the streams whose names begin with a prefix. With several prefixes,
    /// a stream must match one of them. By default, it gets all streams.
    public ProjectionBuilder streamPrefix(String prefix) {
        streamPrefixes.add(prefix);
        return this;
    }

    /// Limits the projection to the events of a type. With several types, an event must have one of
    /// them. By default, it gets all types.
    public ProjectionBuilder type(String type) {
        types.add(type);
        return this;
    }

    /// Divides the streams among all instances, and keeps only the order within each stream. A
    /// failed event then parks its stream. By default, one instance handles all events in the
    /// cluster order, and stops at a failed one.
    public ProjectionBuilder byStream() {
        isByStream = true;
        return this;
    }

    /// Lets a rebuild continue although events of its streams are trimmed. By default, it stops at
    /// the first trimmed event.
    public ProjectionBuilder allowTrimmed() {
        allowsTrimmed = true;
        return this;
    }

    /// Lets a [#fold] build the state of a stream from the other events if some are erased or
    /// skipped. By default, such a stream [has no state][Fold#lostStreams].
    public ProjectionBuilder allowErased() {
        allowsErased = true;
        return this;
    }

    /// Adds an SQL script from the class path that creates the projection's tables. It must name
    /// them without a schema, and runs once for each version.
    ///
    /// @param resource the name of the script on the class path
    /// @throws IllegalArgumentException if the script is missing, or is neither in UTF-8 nor in
    ///   UTF-16 with a byte order mark
    public ProjectionBuilder tables(String resource) {
        ClassLoader loader = Thread.currentThread().getContextClassLoader();
        return tablesSql(
                SqlScript.load(loader == null ? getClass().getClassLoader() : loader, resource));
    }

    /// Adds the text of an SQL script that creates the projection's tables. It must name them
    /// without a schema, and runs once for each version.
    public ProjectionBuilder tablesSql(String script) {
        scripts.add(script);
        return this;
    }

    /// Sets the typed client whose JSON mapping and event types decode the events. The default is
    /// that of [TypedClient#of(RidgelineClient)].
    ///
    /// @param source supplies the typed client; it is called only if the projection has typed
    ///   events
    public ProjectionBuilder typed(Supplier<TypedClient> source) {
        typed = source;
        return this;
    }

    /// Adds a handler for a record, or for a sealed interface. Records of the same sealed hierarchy
    /// that have no handler are skipped. An event of an unknown type fails, unless it is
    /// [ignored][io.ridgeline.client.typed.EventTypes#ignoring], or there is an [#onEvent].
    ///
    /// @param <E> the record or sealed interface
    public <E> ProjectionBuilder on(Class<E> type, TypedHandler<? super E> handler) {
        routes.add(new EventRouter.Route<E>(type, handler::on));
        return this;
    }

    /// Adds a handler for all events, which runs after the typed ones.
    public ProjectionBuilder onEvent(Handler handler) {
        untyped.add((event, recorded, sql) -> handler.on(event, sql));
        return this;
    }

    /// Adds a handler for the notices of erasures in the selected streams.
    public ProjectionBuilder onErased(ErasureHandler handler) {
        erasures.add((notice, recorded, sql) -> handler.on(notice, sql));
        return this;
    }

    /// Declares that the tables keep nothing that an erasure must remove, so that the projection
    /// needs no [#onErased] handler.
    public ProjectionBuilder ignoreErasures() {
        ignoresErasures = true;
        return this;
    }

    /// Sets how long queries and [ReadModel#after] wait for the projection.
    ///
    /// @param limit by default 10 seconds
    public ProjectionBuilder timeout(Duration limit) {
        timeout = new Deadline(limit).timeout();
        return this;
    }

    /// Sets how long a handler's transaction may be idle between two statements before the database
    /// ends it. A frozen instance holds up the others for that long. H2 has no such limit.
    ///
    /// @param limit 1 second to 1 day; by default 10 seconds
    public ProjectionBuilder idleTimeout(Duration limit) {
        if (limit.toSeconds() < 1 || limit.compareTo(Duration.ofDays(1)) > 0) {
            throw new IllegalArgumentException(
                    "idleTimeout is " + limit + ", expected 1 second to 1 day");
        }
        idleMax = limit;
        return this;
    }

    /// {@return the model, which is not started yet}
    ///
    /// @throws IllegalArgumentException if the projection has no tables or no event handler, or
    ///   unless it has exactly one of [#onErased] and [#ignoreErasures]
    public ReadModel build() {
        require(!routes.isEmpty() || !untyped.isEmpty(), "has no handler of events");
        require(
                scripts.stream().anyMatch(script -> !script.isBlank()),
                "has no script for its tables");
        require(
                ignoresErasures || !erasures.isEmpty(),
                "would keep the data of erased events; give it a handler for their notices, or say with ignoreErasures that it needs none");
        require(
                !ignoresErasures || erasures.isEmpty(),
                "has both ignoreErasures and a handler for erasures");
        require(
                !allowsErased,
                "has allowErased, which only a fold takes; use onErased or ignoreErasures");
        List<String> all = List.copyOf(scripts);
        return new ReadModel(
                client,
                transactions,
                define(
                        dialect ->
                                all.stream()
                                        .flatMap(script -> dialect.statementsOf(script).stream())
                                        .toList(),
                        new EventRouter(typed, routes, untyped, erasures)));
    }

    /// {@return a read model that folds the events of each stream into one state, and is not
    /// started yet}
    ///
    /// @param <S> the type of the state, which must equal the copy that its JSON gives back
    /// @param <E> the sealed interface of the events
    /// @param initial the state before the first event
    /// @param evolve returns the state after an event, or null to delete it
    /// @throws IllegalArgumentException if this builder has tables or handlers
    public <S, E> Fold<S> fold(
            Class<E> events, Class<S> state, S initial, BiFunction<S, E, @Nullable S> evolve) {
        require(
                scripts.isEmpty()
                        && routes.isEmpty()
                        && untyped.isEmpty()
                        && erasures.isEmpty()
                        && !ignoresErasures,
                "is a fold, which brings its own table, and handles events and erasures itself");
        TypedClient records = typed.get();
        FoldHandler<S, E> handler =
                new FoldHandler<>(
                        client,
                        records.mapping(),
                        records.events(events),
                        state,
                        initial,
                        evolve,
                        types,
                        allowsTrimmed,
                        allowsErased);
        return new Fold<>(client, transactions, define(FoldHandler::tables, handler), handler);
    }

    private Definition define(Function<Dialect, List<String>> tables, Definition.Handler handler) {
        return new Definition(
                name,
                version,
                List.copyOf(streamPrefixes),
                List.copyOf(types),
                isByStream,
                allowsTrimmed,
                !ignoresErasures,
                tables,
                handler,
                timeout,
                idleMax);
    }

    private void require(boolean holds, String problem) {
        if (!holds) {
            throw new IllegalArgumentException(
                    ProjectionVersion.describe(name, version) + " " + problem);
        }
    }
}
