package io.ridgeline.runtime.config;

import io.quarkus.runtime.configuration.MemorySize;
import io.smallrye.config.ConfigMapping;
import io.smallrye.config.WithDefault;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// The configuration of a node. Sources with rising priority: `conf/ridgeline.properties`,
/// `RIDGELINE_…` environment variables, and the command line (`-Dkey=value` and options).
///
/// Keys below `ridgeline.<kind>.<id>` belong to the provider with that id, which documents them.
@ConfigMapping(prefix = "ridgeline")
public interface RidgelineConfig {

    /// The name of this node, unique in its cluster: 1 to 63 characters of `a-z`, `A-Z`, `0-9`,
    /// `.`, `_`, `-`. It is recorded at the first start and cannot change; data of another node is
    /// refused.
    @WithDefault("n1")
    String node();

    /// The name of the cluster: 1 to 63 characters as in a node's name. Nodes with another cluster
    /// name are refused. Fixed when the cluster is founded.
    @WithDefault("ridgeline")
    String cluster();

    /// The number of replicas of each partition, 1 to 7, at most one on each node. Fixed when the
    /// cluster is founded; one with fewer nodes reaches the number as nodes are added.
    @WithDefault("3")
    int replicas();

    /// Whether this node may found a new cluster if its data folder is empty. Set it to `false` on
    /// nodes that join an existing cluster: they then wait until they reach it. If `ridgeline.data`
    /// is set in a file in a writable folder, the node records its cluster beside that file, and
    /// founds another one only if this key is set, too. Elsewhere, as in a container, set it to
    /// `false` after the first start, so that a missing volume is not taken for a new store.
    @WithDefault("true")
    boolean found();

    /// `manual`, or `auto`: new nodes get their share of the partitions without a command, and
    /// nodes with the label `spare=true` replace silent ones. Use the same value on all nodes.
    @WithDefault("manual")
    String balance();

    /// How long a node must be silent before `ridgeline.balance=auto` replaces it.
    @WithDefault("30m")
    Duration replaceAfter();

    /// The address at which clients reach this node, as host:port. The default is the listening
    /// address; if that is `0.0.0.0`, the name of the machine with the port.
    Optional<String> advertise();

    /// The data folder of the node. It is created if it does not exist.
    @WithDefault("data")
    String data();

    /// The folder for external providers. Each subfolder contains the jars of one of them.
    @WithDefault("providers")
    String providers();

    /// The listening address of the gRPC and management ports. Without authentication, it must be a
    /// loopback address, unless `ridgeline.insecure` is set. With authentication, any other address
    /// needs `ridgeline.tls.certificate` or `ridgeline.tls.mesh`.
    @WithDefault("127.0.0.1")
    String host();

    /// Allows a node without authentication to listen on any address: everybody who can reach it
    /// can then read and write all events.
    @WithDefault("false")
    boolean insecure();

    /// The port for clients, which serves gRPC; 0 for any free port.
    @WithDefault("8080")
    int port();

    /// The HTTP port for the HTTP API, the console, health checks and metrics; 0 for any free port.
    /// It takes writes, so protect it like the gRPC port.
    @WithDefault("9000")
    int managementPort();

    /// The number of partitions with which the cluster is founded, 1 to 4096. Splits and merges do
    /// not change this setting.
    @WithDefault("32")
    int partitions();

    /// The number of buckets among which the partitions are divided, 1 to 64. Each bucket has its
    /// own thread, log files and fsync. `auto` is 1 in a cluster, where all nodes must have the
    /// same number, whatever their hardware. For a single node it is 4, or 1 with fewer than 4
    /// processors. Fixed when the cluster is founded.
    @WithDefault("auto")
    String buckets();

    /// The time for a node to hand its partitions over and finish the requests in progress when it
    /// stops.
    @WithDefault("10s")
    Duration stopGrace();

    /// Encryption of connections from clients, and of the management port.
    Tls tls();

    /// Authentication of clients. It is enabled as soon as a source of users is configured.
    Auth auth();

    /// The web console on the management port.
    Console console();

    /// The gRPC protocol of KurrentDB on the client port.
    Kurrentdb kurrentdb();

    /// The HTTP API on the management port.
    Http http();

    /// Limits for requests and for what the node stores for clients.
    Limits limits();

    /// Timeouts and intervals.
    Timings timings();

    /// The handling of a host that is much slower than its peers, has a full disk, or restarts.
    Health health();

    /// Upgrades to a release with a newer version of the logs.
    Upgrade upgrade();

    /// Protection against other nodes that do not respond.
    @Expert
    FaultTolerance faultTolerance();

    /// Reads and subscriptions.
    @Expert
    Reads reads();

    /// The continuous verification of the data of this node.
    Scrub scrub();

    /// Consumer groups.
    Groups groups();

    /// The enforcement of the rules of retention.
    Retention retention();

    /// The schemas of events.
    Schema schema();

    /// Health findings and metrics.
    Monitoring monitoring();

    /// Tracing with OpenTelemetry.
    Tracing tracing();

    /// Logging, to standard error.
    Log log();

    /// The storage for events.
    Storage storage();

    /// The transport between nodes.
    Transport transport();

    /// The members of the cluster.
    Topology topology();

    /// The number of replicas that must agree.
    Quorum quorum();

    /// The schemas of events.
    interface Schema {
        /// The treatment of an appended event that does not match its schema: `off` does not check,
        /// `warn` logs and counts it, and `enforce` refuses it. `auto` is `warn` until the upgrade
        /// from release 0.5.0 is finished, and then `enforce`. Types without a registered schema
        /// are never checked. Use the same value on all nodes.
        @WithDefault("auto")
        String validation();
    }

    /// Encryption.
    interface Tls {
        /// The file with the certificate of this node and the intermediate certificates, in PEM; or
        /// a PKCS12 file (`.p12`, `.pfx`) that also contains the private key.
        Optional<String> certificate();

        /// The file with the private key of a PEM certificate, in PEM (PKCS8).
        Optional<String> key();

        /// The password of a PKCS12 file.
        Optional<String> password();

        /// The file with the certificates, in PEM, of the authorities that issue certificates for
        /// clients. Needed for clients that log in with a certificate.
        Optional<String> clientCa();

        /// Whether a service mesh or a proxy encrypts the connections of clients. Otherwise a node
        /// with logins needs a certificate to listen beyond loopback. With a certificate, the node
        /// then accepts connections both with and without TLS.
        @WithDefault("false")
        boolean mesh();

        /// The interval at which the files are read again, at least 1 s. Connections that exist
        /// keep their certificates.
        @WithDefault("1m")
        Duration reload();
    }

    /// Monitoring.
    interface Monitoring {
        /// The time between two samples of the node's state.
        @Expert
        @WithDefault("1s")
        Duration interval();

        /// A subscriber or a consumer group is stalled if events have been waiting for this time,
        /// and it has taken none. A member of a group is reported if one batch takes longer.
        @WithDefault("60s")
        Duration stalledAfter();

        /// The time after which unconfirmed entries, lagging replicas and missing coordinators are
        /// reported.
        @WithDefault("10s")
        Duration stuckAfter();

        /// The disk is slow if its syncs take longer than this on average.
        @WithDefault("50ms")
        Duration slowSync();
    }

    /// Tracing.
    interface Tracing {
        /// The receiver of spans, by OTLP over gRPC, such as `http://collector:4317`. Without one,
        /// tracing is off.
        Optional<String> endpoint();
    }

    /// Scrubbing.
    interface Scrub {
        /// The highest number of bytes per second that are verified, up to 1G; 0 turns scrubbing
        /// off.
        @WithDefault("1M")
        MemorySize rate();

        /// The time before the first pass over the data, and between two passes; 1 s to 365 days.
        @WithDefault("1h")
        Duration pause();
    }

    /// Consumer groups.
    interface Groups {
        /// The time for which old checkpoints are kept; 1 s to 365 days. A restore to a time needs
        /// those of that time, so keep it above the interval between backups.
        @WithDefault("2d")
        Duration history();
    }

    /// The enforcement of the rules of retention.
    interface Retention {
        /// The time between two searches for events to delete; 1 s to 365 days. Each trim stays in
        /// the log, so a longer time leaves less behind.
        @WithDefault("1m")
        Duration interval();

        /// The highest number of trims per second, up to 100,000; 0 keeps this node from enforcing
        /// the rules.
        @WithDefault("1000")
        int trimsPerSecond();
    }

    /// The gRPC protocol of KurrentDB.
    interface Kurrentdb {
        /// Whether this node serves the clients of KurrentDB.
        @WithDefault("true")
        boolean enabled();

        /// Whether the persistent subscriptions that are created through this node are work queues,
        /// as in KurrentDB. Otherwise they keep the order of each stream. Existing ones do not
        /// change.
        @WithDefault("false")
        boolean workQueues();

        /// Whether a node that is sick, behind or about to stop sends clients to another one, with
        /// the error `not-leader`. Their programs must repeat the call that gets it.
        @WithDefault("false")
        boolean redirects();
    }

    /// The HTTP API.
    interface Http {
        /// Whether this node serves the HTTP API below `/v1`.
        @WithDefault("true")
        boolean enabled();

        /// Further host names at which the HTTP API answers while authentication is off, separated
        /// by commas. IP addresses, `localhost`, the advertised host and `ridgeline.console.hosts`
        /// always work.
        Optional<List<String>> hosts();

        /// The origins, such as `http://localhost:5173`, whose pages may read and subscribe without
        /// a token, separated by commas. They cannot write without one.
        Optional<List<String>> origins();
    }

    /// The web console.
    interface Console {
        /// Whether this node serves the console, and accepts certificate logins from the consoles
        /// of other nodes.
        @WithDefault("true")
        boolean enabled();

        /// Further host names at which browsers may open the console while authentication is off,
        /// separated by commas. IP addresses, `localhost` and the advertised host always work.
        Optional<List<String>> hosts();

        /// The file with the certificates, in PEM, of the authorities that issue the certificates
        /// of the nodes. Not needed if the JVM trusts them, or if they are part of
        /// `ridgeline.tls.certificate`.
        Optional<String> ca();
    }

    /// Authentication.
    interface Auth {
        /// The file with users, for logins with a token or a client certificate. `ridgeline user
        /// add` writes it. Changes take effect within seconds.
        Optional<String> users();

        /// The prefixes of partition keys under which users that are limited to other streams may
        /// append events with tags, separated by commas; `*` for all keys. Tags affect the query
        /// conditions of everyone who uses the key.
        Optional<List<String>> sharedKeys();

        /// Whether users that are limited to some streams need `shared-keys` for every write under
        /// the partition keys of others, not only for tags. Otherwise they can take the event ids
        /// that those others are going to use.
        @WithDefault("true")
        boolean isolateKeys();

        /// Logins with JSON Web Tokens of an identity provider.
        Jwt jwt();
    }

    /// JSON Web Tokens.
    interface Jwt {
        /// The public keys of the identity provider: a file or an `https` address with a JWK set,
        /// or a file with a key in PEM. They are read again every five minutes, and when a token
        /// names an unknown key.
        Optional<String> keys();

        /// The issuer of the tokens (claim `iss`).
        Optional<String> issuer();

        /// The audience that tokens must be for (claim `aud`).
        @WithDefault("ridgeline")
        String audience();

        /// The claim with the groups of the user. Unless a claim has exactly this name, `/`
        /// separates the names of nested claims, as in `realm_access/roles`.
        @WithDefault("groups")
        String groupsClaim();

        /// The beginning of the groups that stand for roles: the group `ridgeline-writer` has the
        /// role `writer`, and so on. A leading `/` is optional.
        @WithDefault("ridgeline-")
        String groupPrefix();
    }

    /// Limits. A request that exceeds one is refused with the name of the limit.
    interface Limits {
        /// The maximum size of an event: data and metadata together.
        @WithDefault("1M")
        MemorySize eventBytes();

        /// The maximum size of an encoded transaction.
        @WithDefault("4M")
        MemorySize transactionBytes();

        /// The maximum number of events in a transaction, 1 to 100000.
        @WithDefault("1000")
        int transactionEvents();

        /// The maximum length of a stream id, event type or partition key in UTF-8 bytes, 1 to
        /// 8192.
        @WithDefault("512")
        int nameBytes();

        /// The maximum number of tags of an event, 0 to 1024.
        @WithDefault("64")
        int eventTags();

        /// The maximum number of unanswered appends of an `AppendStream` call. Beyond it, the
        /// server stops reading from the call until some are answered. A higher value reduces the
        /// throughput of an overloaded node.
        @Expert
        @WithDefault("4096")
        int callAppends();

        /// The maximum total size of the unanswered appends of an `AppendStream` call.
        @Expert
        @WithDefault("8M")
        MemorySize callBytes();

        /// The maximum number of open subscriptions.
        @WithDefault("20000")
        int subscriptions();

        /// The bytes per second that this node copies for replicas that are new or being rebuilt.
        /// Events that are written during the copy do not count. Unless this key is set, it does
        /// not limit the copy of a whole node while no clients use the cluster.
        @WithDefault("64M")
        MemorySize copyRate();
    }

    /// Timeouts and intervals.
    interface Timings {
        /// The timeout of an append that does not set its own.
        @WithDefault("5s")
        Duration writeTimeout();

        /// The maximum timeout of an append. A longer one is shortened to this.
        @WithDefault("1m")
        Duration writeTimeoutMax();

        /// How long a read may wait until this node has the events that it must return.
        @WithDefault("5s")
        Duration readTimeout();

        /// The time within which a request must arrive completely.
        @WithDefault("30s")
        Duration requestTimeout();

        /// The time without a heartbeat after which a node is considered down; at least 400 ms,
        /// which is four heartbeats. A longer time tolerates longer pauses of machines and
        /// networks, but delays takeovers.
        @WithDefault("1500ms")
        Duration detector();

        /// The time after which a node without a connection is considered down, at most the
        /// detector's time. It can be shorter, because a process that dies loses its connections.
        @Expert
        @WithDefault("300ms")
        Duration lostConnection();

        /// The time after which a takeover without progress is abandoned; at least 400 ms.
        @Expert
        @WithDefault("3s")
        Duration takeover();

        /// How long the oldest replica must be back before its partitions are handed back to it.
        /// The time doubles if a partition moves repeatedly. 0s disables it.
        @WithDefault("30s")
        Duration handBack();

        /// How long writes may be delayed while a partition is handed over.
        @Expert
        @WithDefault("2s")
        Duration transfer();

        /// A coordinator whose fsync takes longer than this hands its partitions over.
        @Expert
        @WithDefault("2s")
        Duration syncLate();

        /// How long a storage, a transport or a quorum policy may take to start.
        @WithDefault("1m")
        Duration pluginStart();
    }

    /// The handling of a host that is much slower than its peers, has a full disk, or restarts.
    interface Health {
        /// Whether a sick node hands its partitions over and sends its callers to other nodes. If
        /// not, it only reports the finding `HOST_SICK`.
        @WithDefault("true")
        boolean handOver();

        /// Syncs that are faster than this never make a host sick, nor do messages that are late by
        /// less than twice this time, or 1.5 times on a link with a long round trip.
        @Expert
        @WithDefault("40ms")
        Duration slow();

        /// Whether nodes get time to compile their code before they carry the load: a node that
        /// stops under load hands its partitions over gradually, and one that returns to a cluster
        /// in use is ready only once its compilers have calmed down. If not, restarts are quicker,
        /// but delay requests.
        @WithDefault("true")
        boolean warmUp();
    }

    /// Upgrades to a release with a newer version of the logs.
    interface Upgrade {
        /// The time after which an upgrade is finished without `ridgeline upgrade finish`, once all
        /// nodes run the new release. Then no node can go back to the earlier one. By default, only
        /// the command finishes an upgrade.
        Optional<Duration> finishAfter();

        /// Whether the node may convert data from before release 0.5.0, or from an unfinished
        /// upgrade to it. Earlier releases cannot read the data afterwards. If not, the node
        /// refuses to start on such data.
        @WithDefault("false")
        boolean convertOldData();
    }

    /// Requests to other nodes: appends that are forwarded to the coordinator of their partition,
    /// and requests for the bounds of linearizable reads.
    interface FaultTolerance {
        /// The timeout of a forwarded append, at most `ridgeline.timings.write-timeout-max`. The
        /// circuit breaker counts only appends whose clients allow at least this much time.
        @WithDefault("2s")
        Duration appendTimeout();

        /// The timeout of a request for the bound of a read, at most
        /// `ridgeline.timings.read-timeout`. After that, the current coordinator is asked again.
        @WithDefault("1s")
        Duration boundTimeout();

        /// The number of unanswered appends that are forwarded to one node, 1 to 1000000. Beyond
        /// it, clients get `OVERLOADED`.
        @WithDefault("4096")
        int appends();

        /// The number of unanswered requests for bounds to one node, 1 to 1000000. As many again
        /// can wait.
        @WithDefault("1024")
        int bounds();

        /// The delay before a request for a bound is repeated the first time, from 1 ms to a tenth
        /// of `ridgeline.timings.read-timeout`. It doubles up to four times this value, with
        /// jitter.
        @WithDefault("50ms")
        Duration retryDelay();

        /// Circuit breakers, one for each partition and node. While one is open, clients get
        /// `CIRCUIT_OPEN` at once.
        CircuitBreaker circuit();
    }

    /// Circuit breakers.
    interface CircuitBreaker {
        /// The number of latest requests that are evaluated, 1 to 10000. The circuit breaker does
        /// not open before it has seen this number.
        @WithDefault("10")
        int requests();

        /// The ratio of unanswered requests that opens the circuit breaker, above 0 and up to 1.
        @WithDefault("0.5")
        double failureRatio();

        /// How long the circuit breaker stays open before it allows requests as a test, at least 1
        /// ms.
        @WithDefault("1s")
        Duration delay();
    }

    /// Reads and subscriptions.
    interface Reads {
        /// The number of threads for long reads and subscriptions, and again for short reads; 1 to
        /// 256. `auto` is one for each processor, from 2 to 16.
        @WithDefault("auto")
        String threads();

        /// The approximate size of a page that is read from the log and sent.
        @WithDefault("256K")
        MemorySize pageBytes();

        /// The interval between checkpoints of a subscription that reads events without matches.
        @WithDefault("5s")
        Duration checkpointInterval();
    }

    /// Logging.
    interface Log {
        /// Whether to log JSON, one object per line, instead of text.
        @WithDefault("false")
        boolean json();

        /// The log level: `ERROR`, `WARN`, `INFO`, `DEBUG` or `TRACE`.
        @WithDefault("INFO")
        String level();
    }

    /// The selected storage provider.
    interface Storage {
        /// The storage plugin: `file`, `postgres`, or the id of an installed provider.
        @WithDefault("file")
        String type();
    }

    /// The selected transport provider.
    interface Transport {
        /// The transport plugin: `none` for a single node, `libp2p` for a cluster, or the id of an
        /// installed provider.
        @WithDefault("none")
        String type();
    }

    /// The selected topology provider.
    interface Topology {
        /// The topology plugin: `static`, `gossip`, or the id of an installed provider.
        @WithDefault("static")
        String type();
    }

    /// The selected quorum policy provider.
    interface Quorum {
        /// The quorum policy plugin: `majority`, `fixed`, or the id of an installed provider.
        @WithDefault("majority")
        String type();

        /// How quorums adapt while replicas are silent: `off`; `write`, for a lower write quorum;
        /// or `replicas`, which may also leave them out. Writes are then on fewer disks.
        @WithDefault("off")
        String adapt();

        /// The lowest write quorum that adapting may choose, 1 to 7.
        @WithDefault("2")
        int minWrite();

        /// The smallest number of replicas that adapting may leave, 1 to 7.
        @WithDefault("3")
        int minReplicas();

        /// The time for which replicas must be silent before quorums adapt, unless writes are
        /// blocked.
        @WithDefault("10m")
        Duration adaptAfter();
    }
}
