package io.ridgeline.client;

import io.ridgeline.client.internal.ClientOptions;
import io.ridgeline.client.internal.ClusterConnection;
import io.ridgeline.client.internal.ClusterIdentity;
import io.ridgeline.client.internal.ConnectionSecurity;
import io.ridgeline.client.internal.FeedFactory;
import io.ridgeline.client.internal.Observers;
import io.ridgeline.client.internal.ServerAddress;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A client of a Ridgeline cluster. Thread-safe; create one for the whole application.
///
/// An application declares its events as records, and changes its state through commands:
///
/// ```java
/// sealed interface CartEvent {}
/// record ItemAdded(String item) implements CartEvent {}
/// record Cart(int items) {
///     Cart apply(CartEvent event) { return new Cart(items + 1); }
/// }
///
/// RidgelineClient client = RidgelineClient.connect("localhost:8080");
/// TypedEvents<CartEvent> events = TypedClient.of(client).events(CartEvent.class);
///
/// var carts = events.aggregates(new Cart(0), Cart::apply).build();
/// carts.execute("cart-7", cart -> List.of(new ItemAdded("tea")));
///
/// client.group("popular-items")
///         .streamPrefix("cart-")
///         .start(events.forGroup((event, recorded) -> project(event)));
/// ```
///
/// A command loads the state, decides, appends, and tries again after a conflict. See
/// [io.ridgeline.client.typed.TypedClient], and the [package][io.ridgeline.client] for all classes.
///
/// | for | methods |
/// | --- | --- |
/// | applications | [#connect], [#builder], [#group], [#subscribe], [#close] |
/// | plain events and frameworks | [#aggregates], [#key], [#append], [#appendAcross], [#appender()], [#read], [#history], [#get(UUID)], [#streams] |
/// | the upkeep of an application's data | [#groups], [#trim], [#retention], [#timers], [#erasures], [#schemas] |
///
/// Operations on the cluster itself are in the library `ridgeline-admin`.
///
/// ## Guarantees
///
/// A client sees its own writes: its reads include at least the events that it has written or read
/// before, whichever node answers. An append that expects the last version that it has read
/// therefore causes no conflict unless somebody else writes to the stream.
///
/// In the [cluster order][Read#ordered], its appends follow all events that it has written or read
/// before, even if the clocks of the nodes differ.
///
/// The client belongs to the cluster of the first server that answers, and never writes to another
/// one. It ignores addresses that turn out to lead elsewhere. If none is left, calls fail with
/// [ErrorCode#WRONG_CLUSTER].
///
/// The appends and short reads of all threads share one connection per node and travel in batches.
/// The client retries appends with the same event ids, at the same or another server, until the
/// timeout. So an append takes effect once, or fails with a [RidgelineException] whose
/// [RidgelineException#outcome] says whether it may have taken effect.
///
/// All queues are limited: see [Builder#inFlightBytesMax]. A single thread does all network work.
public final class RidgelineClient implements AutoCloseable {
    private final ClusterConnection connection;
    private final FeedFactory feeds;
    private final EventCalls events;
    private final StartedMembers members = new StartedMembers();

    private RidgelineClient(ClusterConnection connection, MetadataSource metadata) {
        this.connection = connection;
        this.feeds = connection.feeds();
        this.events = new EventCalls(connection, metadata);
    }

    /// Creates a client with default settings, without waiting for a connection.
    ///
    /// @param servers `HOST:PORT`, several separated by commas; the client learns the other nodes
    ///   from the first one that answers
    public static RidgelineClient connect(String servers) {
        return builder().servers(servers).build();
    }

    /// {@return a builder for a client with custom settings, such as timeouts, TLS or a token}
    public static Builder builder() {
        return new Builder();
    }

    /// Starts to build a transaction.
    ///
    /// @param stream the stream of its first events: 1 to 512 bytes of UTF-8 without control
    ///   characters
    public Append append(String stream) {
        return events.append(stream);
    }

    /// Combines appends to different partition keys into one transaction.
    ///
    /// @param parts 1 to 16 appends that are built but not sent. At least one must have events, and
    ///   the others may have only conditions
    public AppendAcross appendAcross(Append... parts) {
        return events.appendAcross(parts);
    }

    /// Appends separate transactions that follow each other in the cluster order, with one disk
    /// sync for all, and waits for that. It is meant for copying events from another store.
    ///
    /// The call may append only the first transactions of the list: it stops at one that fails, has
    /// to wait, or has another coordinator. Pass the rest to the next call.
    ///
    /// If a coordinator changes during the call, a transaction may be lost although later ones of
    /// other partitions have taken effect. Its repeat then gets a higher
    /// [ordinal][AppendResult#lastOrdinal] than those. Transactions of one key keep their order.
    ///
    /// @param appends 1 to 4,096 appends that are built but not sent. Together, they must fit the
    ///   size limit of one transaction
    /// @return the results of the first transactions, at least one; the outcome of the others is
    ///   unknown
    /// @throws RidgelineException if the first transaction fails, with the exceptions of
    ///   [Append#send]; if the list is too large; or after the timeout
    /// @throws IllegalArgumentException if the list is empty
    public List<AppendResult> appendInOrder(List<Append> appends) {
        return AppendInOrder.send(feeds, List.copyOf(appends));
    }

    /// {@return an appender that sends many transactions concurrently, with up to 1,024 in flight}
    /// It stops at the first failure.
    public Appender appender() {
        return appender(1_024, Appender.Recovery.NONE);
    }

    /// {@return an appender that sends many transactions concurrently, with the given limit and
    /// handling of failures}
    ///
    /// @param inFlightMax the maximum number of transactions in flight
    /// @param recovery decides how to continue after a failure
    /// @throws IllegalArgumentException if the maximum is below 1
    public Appender appender(int inFlightMax, Appender.Recovery recovery) {
        if (inFlightMax < 1) {
            throw new IllegalArgumentException(
                    "inFlightMax must be at least 1, not " + inFlightMax);
        }
        return new Appender(connection.appends(), connection.timeout(), inFlightMax, recovery);
    }

    /// Starts to build a read.
    ///
    /// @param source the events to read
    public Read read(Source source) {
        return events.read(source);
    }

    /// Starts to build a subscription, which delivers existing events and then new ones.
    ///
    /// @param source the events to subscribe to
    public SubscriptionBuilder subscribe(Source source) {
        return new SubscriptionBuilder(feeds, source);
    }

    /// Starts to build an [Aggregates], which runs commands on one kind of aggregate: it loads the
    /// state of a stream, decides, and appends.
    ///
    /// @param <S> the type of the state, which must be immutable
    /// @param initial the state of a stream without events
    /// @param evolve returns the state after an event; it is not called for
    ///   [skipped][RecordedEvent#isSkipped] ones
    /// @return the builder
    public <S> Aggregates.Builder<S> aggregates(S initial, BiFunction<S, RecordedEvent, S> evolve) {
        return new Aggregates.Builder<>(events, initial, evolve);
    }

    /// Runs commands on several aggregates as one [transaction][CommandTransaction]. Blocks. See
    /// [#transaction(String, Consumer)] for the exceptions.
    ///
    /// @param body may run several times, so it must have no side effects
    public CommandTransaction.Result transaction(Consumer<CommandTransaction> body) {
        return new TransactionRun(events, null, body).run();
    }

    /// Runs commands on several aggregates as one [transaction][CommandTransaction] that takes
    /// effect once, however often it is repeated. Blocks. A repeat returns the events of the first
    /// attempt, even if its decisions differ.
    ///
    /// @param commandId unique among the transactions that load the same stream first, such as a
    ///   request's `Idempotency-Key`
    /// @param body may run several times, so it must have no side effects. An exception refuses the
    ///   transaction, and is passed on
    /// @throws VersionConflictException if other writers were faster at each attempt
    /// @throws QueryConflictException likewise, for a query
    /// @throws IndeterminateException if the transaction may have taken effect
    public CommandTransaction.Result transaction(
            String commandId, Consumer<CommandTransaction> body) {
        return new TransactionRun(events, new CommandId(commandId, true), body).run();
    }

    /// {@return events with the fields of the [MetadataProvider], or of this thread's cause}
    /// Commands and typed events get them without this call.
    ///
    /// @throws IllegalArgumentException if there are fields, and the metadata of an event is not a
    ///   JSON object
    public List<EventData> addMetadata(List<EventData> plain) {
        AddedMetadata added = events.metadata().forCommand(AddedMetadata.NONE);
        return plain.stream().map(event -> event.adding(added)).toList();
    }

    /// {@return an object that queries the events of a partition key, and runs decisions on them}
    /// Does not block.
    public PartitionKey key(String partitionKey) {
        return new PartitionKey(events, partitionKey);
    }

    /// Starts to build a request that deletes the oldest events of a stream.
    public Trim trim(String stream) {
        return new Trim(events.append(stream), stream);
    }

    /// {@return the range of versions that can be read in a stream} Blocks, and reflects all
    /// appends and trims that were acknowledged before the call.
    ///
    /// @param partitionKey the partition key of the stream; empty if it is the stream's name
    public StreamRange range(String stream, String partitionKey) {
        return events.range(stream, partitionKey);
    }

    /// {@return an iterator over all events of a stream, which fails if some are missing}
    ///
    /// @param partitionKey the partition key of the stream; empty if it is the stream's name
    public StreamHistory history(String stream, String partitionKey) {
        return new StreamHistory(events, (Source.OneStream) Source.stream(stream, partitionKey));
    }

    /// {@return whether a stream is deleted by a [tombstone][Trim#tombstone]} Blocks, and sees
    /// every tombstone that was acknowledged before the call.
    ///
    /// @param partitionKey the partition key of the stream; empty if it is the stream's name
    public boolean isDeleted(String stream, String partitionKey) {
        return events.bounds().of(Source.stream(stream, partitionKey)).getDeleted();
    }

    /// {@return the position at the end of each partition of a source} Blocks, and reflects all
    /// appends that were acknowledged before the call.
    public Position end(Source source) {
        return events.bounds().end(source);
    }

    /// Finds the position from which to replay the events since a time. The server scans the source
    /// to find it; see [Read#since].
    ///
    /// @return in each partition of the source, the position just before its first event at or
    ///   after the time, or else its end. The descendants of a partition with such an event are
    ///   replayed from their beginning
    public Position positionAt(Source source, Instant time) {
        return events.bounds().positionAt(source, time);
    }

    /// Finds an event by its id in all partitions. Fails with [ErrorCode#INVALID_REQUEST] if it
    /// finds the id under several partition keys.
    ///
    /// @param id the id of the event
    public Optional<RecordedEvent> get(UUID id) {
        return events.get(id, "");
    }

    /// Finds an event by its id and partition key, which is cheaper than searching all partitions.
    ///
    /// @param id the id of the event
    /// @param partitionKey the partition key of the event, which is the name of its stream by
    ///   default
    public Optional<RecordedEvent> get(UUID id, String partitionKey) {
        return events.get(id, partitionKey);
    }

    /// Lists streams, page by page. Needs the role `operator` or `admin`.
    ///
    /// The pages contain each stream once, [ordered by name][StreamPage]; one that is created
    /// meanwhile may be missing. A page comes from an index, however many streams there are.
    ///
    /// @param prefix the beginning of their names; empty for all
    /// @param pageToken [StreamPage#nextPageToken] of the previous page; empty for the first one
    /// @param limit the maximum number of streams in the page, 1 to 1,000
    public StreamPage streams(String prefix, String pageToken, int limit) {
        return new StreamLister(feeds).page(prefix, pageToken, limit);
    }

    /// {@return all partitions, with the splits and merges that the answering node knows}
    public Lineage lineage() {
        return events.bounds().lineage();
    }

    /// {@return the commands for the retention rules, by which the cluster deletes old events}
    public Retention retention() {
        return new Retention(feeds.unaryCalls(), feeds.nodes());
    }

    /// {@return the commands that list, cancel, fire and resume pending timers}
    public Timers timers() {
        return new Timers(feeds.unaryCalls());
    }

    /// {@return the commands that erase the content of events for good}
    public Erasures erasures() {
        return new Erasures(feeds.unaryCalls());
    }

    /// {@return the schema registry}
    public Schemas schemas() {
        return new Schemas(feeds.unaryCalls(), feeds.nodes());
    }

    /// {@return a builder that configures, creates or joins a consumer group, or waits for it} Does
    /// not block.
    ///
    /// @param name 1 to 100 characters a-z, A-Z, 0-9, `.`, `_` and `-`, beginning with a letter or
    ///   a digit
    public Group group(String name) {
        return new Group(feeds, members, name);
    }

    /// {@return the members of groups that this client has started, and that are not closed} A
    /// member that has [ended by itself][GroupMember#done] stays until it is closed, or until
    /// another member of its group starts. Of those, about the last 100 are kept. Does not block.
    public List<GroupMember> groupMembers() {
        return members.all();
    }

    /// {@return the commands that list and manage consumer groups}
    public Groups groups() {
        return new Groups(feeds.unaryCalls(), feeds.nodes());
    }

    /// Reports the appends, reads and handlers of this client to an observer, from now on.
    /// `io.ridgeline.client.micrometer.ClientMetrics` has one for Micrometer.
    public void observe(ClientObserver observer) {
        feeds.options().observers().add(observer);
    }

    EventCalls events() {
        return events;
    }

    /// Closes the client: appends in flight fail with [ErrorCode#CANCELLED], and reads and
    /// subscriptions end. Returns when the client's thread has ended.
    @Override
    public void close() {
        connection.close();
    }

    /// Builds a client.
    public static final class Builder {
        private final List<String> servers = new ArrayList<>();
        private Duration timeout = Duration.ofSeconds(10);
        private Duration readTimeout = Duration.ofSeconds(30);
        private boolean failFast;
        private boolean failFastAtFirst;
        private long inFlightBytesMax = 64L * 1024 * 1024;
        private int inFlightCountMax = 65_536;
        private String userAgent = "ridgeline-java";
        private boolean correlates;
        private @Nullable MetadataProvider provider;
        private final Set<String> propagated = new HashSet<>();
        private boolean tls;
        private @Nullable Path authority;
        private List<X509Certificate> trusted = List.of();
        private @Nullable Path certificate;
        private @Nullable Path key;
        private @Nullable Supplier<String> token;

        private Builder() {}

        /// Adds the addresses of servers to connect to. At least one is required; the client learns
        /// the other nodes from the first one that answers.
        ///
        /// @param list `HOST:PORT`, several separated by commas
        public Builder servers(String list) {
            for (String server : list.split(",", -1)) {
                servers.add(ServerAddress.check(server.trim()));
            }
            return this;
        }

        /// Sets the timeout of an append or a short call, including retries. The default is 10 s.
        ///
        /// @param limit above zero
        public Builder timeout(Duration limit) {
            timeout = limit;
            return this;
        }

        /// Sets the timeout of a read that makes no progress. The default is 30 s.
        ///
        /// @param limit above zero
        public Builder readTimeout(Duration limit) {
            readTimeout = limit;
            return this;
        }

        /// Makes calls fail at once if no server accepts a connection, instead of retrying until
        /// the timeout. Suits tools; a service should survive a restart of the cluster.
        public Builder failFast() {
            failFast = true;
            return this;
        }

        /// Makes calls [fail fast][#failFast] until a server has answered. This suits tools that
        /// should report a wrong address at once, but survive a restart in the middle of their
        /// work.
        public Builder failFastAtFirst() {
            failFastAtFirst = true;
            return this;
        }

        /// Limits the total size in bytes of the appends that are queued or unanswered. The default
        /// is 64 MiB. Beyond it, [Append#send] and [Appender#add] wait, and [Append#sendAsync]
        /// fails.
        ///
        /// @param bytes above zero
        public Builder inFlightBytesMax(long bytes) {
            inFlightBytesMax = bytes;
            return this;
        }

        /// Limits the number of appends that are queued or unanswered. The default is 65,536.
        /// Beyond it, [Append#send] and [Appender#add] wait, and [Append#sendAsync] fails.
        ///
        /// @param count above zero
        public Builder inFlightCountMax(int count) {
            inFlightCountMax = count;
            return this;
        }

        /// Encrypts connections with TLS, which is off by default. Each server needs a certificate
        /// that the JVM trusts, for the name or address at which the client reaches it.
        public Builder tls() {
            tls = true;
            return this;
        }

        /// Encrypts connections with TLS, and verifies servers against a private certificate
        /// authority.
        ///
        /// @param file the certificate of the authority, in PEM
        public Builder tls(Path file) {
            authority = file;
            return tls();
        }

        /// Encrypts connections with TLS, and verifies servers against the given certificate
        /// authorities. A file that is set with [#tls(Path)] takes precedence.
        ///
        /// @param authorities the certificates of the authorities; empty for those that the JVM
        ///   trusts
        public Builder tls(List<X509Certificate> authorities) {
            trusted = List.copyOf(authorities);
            return tls();
        }

        /// Encrypts connections, and logs in with a client certificate.
        ///
        /// @param certificateFile the certificate and the intermediate ones, in PEM
        /// @param keyFile the private key, in PEM (PKCS8); may be the same file
        public Builder certificate(Path certificateFile, Path keyFile) {
            certificate = certificateFile;
            key = keyFile;
            return tls();
        }

        /// Logs in with a token. Without [#tls], the token can be read on the network.
        ///
        /// @param value the token that `ridgeline user add` has printed, or a JSON Web Token that
        ///   remains valid as long as the client is used
        public Builder token(String value) {
            return token(() -> value);
        }

        /// Logs in with tokens that expire.
        ///
        /// @param source returns a valid token, without blocking; called on any thread, for each
        ///   read, and for each other call to a server. When a token expires, the server ends long
        ///   calls, and the client repeats them with the next one.
        public Builder token(Supplier<String> source) {
            token = source;
            return this;
        }

        /// Adds [the cause and the trace context][Correlation] to the metadata of every event, when
        /// it is added to an [Append]. Without this, only typed events get them.
        public Builder correlate() {
            correlates = true;
            return this;
        }

        /// Sets the source of the metadata of commands, transactions and typed events, and of their
        /// timers. By default, there is none.
        public Builder metadata(MetadataProvider source) {
            provider = source;
            return this;
        }

        /// Chooses fields of the metadata that the effects of an event inherit, through groups,
        /// processes and timers, and also in other applications. Each event with such a field gets
        /// the tag `metadata.NAME` with its value, by which an erasure finds all copies. By
        /// default, no field is chosen.
        ///
        /// @throws IllegalArgumentException if a name is [reserved][MetadataProvider#metadata]
        public Builder propagate(String... fields) {
            for (String name : fields) {
                AddedMetadata.requireFieldName(name);
                propagated.add(name);
            }
            return this;
        }

        /// Sets the name of the program in the server's logs. The default is `ridgeline-java`.
        ///
        /// @param name the name
        public Builder userAgent(String name) {
            userAgent = name;
            return this;
        }

        /// {@return the client, without waiting for a connection}
        ///
        /// @throws IllegalArgumentException without servers, or if a certificate cannot be used
        public RidgelineClient build() {
            ClusterIdentity cluster = new ClusterIdentity();
            boolean always = failFast;
            boolean atFirst = failFastAtFirst;
            ClientOptions options =
                    new ClientOptions(
                            timeout,
                            readTimeout,
                            () -> always || (atFirst && cluster.id() == null),
                            inFlightBytesMax,
                            inFlightCountMax,
                            userAgent,
                            ConnectionSecurity.of(tls, authority, trusted, certificate, key, token),
                            correlates,
                            new Observers());
            return new RidgelineClient(
                    new ClusterConnection(servers, cluster, options),
                    new MetadataSource(provider, Set.copyOf(propagated)));
        }
    }
}
