package io.ridgeline.it.fronts;

import static io.ridgeline.it.fronts.Driver.Kind.CLI;
import static io.ridgeline.it.fronts.Driver.Kind.GRPC;
import static io.ridgeline.it.fronts.Driver.Kind.HTTP;
import static io.ridgeline.it.fronts.Driver.Kind.JAVA;
import static io.ridgeline.it.fronts.Driver.Kind.KURRENTDB;
import static io.ridgeline.it.fronts.Gap.NOT_IN_KURRENTDB;
import static io.ridgeline.it.fronts.Gap.NO_PREFIX_IN_READ;
import static io.ridgeline.it.fronts.Gap.TYPED_NUMBERS;
import static io.ridgeline.it.fronts.Gap.TYPED_POSITIONS;
import static io.ridgeline.it.fronts.Gap.TYPED_VALUES;
import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.admin.Admin;
import io.ridgeline.client.AppendResult;
import io.ridgeline.client.Erase;
import io.ridgeline.client.EventData;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.it.fronts.Driver.Kind;
import io.ridgeline.it.fronts.Driver.Option;
import io.ridgeline.it.fronts.Driver.Proposal;
import io.ridgeline.it.fronts.Driver.Seen;
import io.ridgeline.it.process.Cli;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.TestEnvironment;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.DynamicNode;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;

/// The table of behaviour: all fronts give the same answer to the same request, unless a row gives
/// the reason for another answer, or names a [Gap].
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class FrontsIT {
    private static final String INVALID = "INVALID_REQUEST";
    private static final String DENIED = "PERMISSION_DENIED";
    private static final String DONE = "done";
    private static final String PASTED = "commands accept values as they are pasted from JSON";
    private static final int NAME_BYTES = 512;
    private static final int EVENT_BYTES = 4_096;
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private record Login(Kind kind, String token) {}

    private final Path folder = TestEnvironment.folder(FrontsIT.class, "node");
    private final Path users = folder.resolve("users.properties");
    private final String admin = Cli.addUser(folder, users, "root", "--role", "admin");
    private final String reader = Cli.addUser(folder, users, "reader", "--role", "reader");
    private final String tenant =
            Cli.addUser(folder, users, "tenant", "--role", "writer", "--streams", "own-");
    private final Node node =
            Node.on(folder.resolve("data"))
                    .with("ridgeline.partitions", "2")
                    .with("ridgeline.auth.users", users.toString())
                    .with("ridgeline.limits.event-bytes", Integer.toString(EVENT_BYTES))
                    .with("ridgeline.limits.subscriptions", "1")
                    .start();
    private final Map<Login, Driver> drivers = new HashMap<>();

    /// Prepares the streams, so that a row tests only its own request.
    private final RidgelineClient client = ((JavaDriver) driver(JAVA, admin)).client();

    private final HttpDriver http = (HttpDriver) driver(HTTP, admin);

    @AfterAll
    void stop() {
        drivers.values().forEach(Driver::close);
        node.close();
        assertThat(node.log()).doesNotContain("ERROR", "Exception");
    }

    @TestFactory
    Stream<DynamicNode> ids() {
        return run(
                id("the usual form", "[A]", id -> id),
                id("capitals", "[A]", id -> id.toUpperCase(Locale.ROOT)),
                id("no hyphens", "[A]", id -> id.replace("-", "")).without(TYPED_VALUES),
                id("braces", "[A]", id -> "{" + id + "}").without(TYPED_VALUES),
                id("a URN", "[A]", id -> "urn:uuid:" + id).without(TYPED_VALUES),
                id("short groups", INVALID, _ -> "1-1-1-1-1").without(TYPED_VALUES),
                id("a misplaced hyphen", INVALID, _ -> "123456789-123-1234-1234-123456789012")
                        .without(TYPED_VALUES),
                id("a word", INVALID, _ -> "order-1").without(TYPED_VALUES),
                new Row(
                                "a lookup",
                                "A",
                                (front, s) ->
                                        front.get(fill(s, "A").eventIds().getFirst().toString())
                                                .type())
                        .without(NOT_IN_KURRENTDB),
                new Row(
                                "a lookup of a URN",
                                "A",
                                (front, s) ->
                                        front.get("urn:uuid:" + fill(s, "A").eventIds().getFirst())
                                                .type())
                        .without(NOT_IN_KURRENTDB)
                        .without(TYPED_VALUES),
                new Row("a lookup of short groups", INVALID, (front, _) -> front.get("1-1-1-1-1"))
                        .without(NOT_IN_KURRENTDB)
                        .without(TYPED_VALUES),
                new Row(
                                "a lookup of an unknown id",
                                "NOT_FOUND",
                                (front, _) -> front.get(UUID.randomUUID().toString()))
                        .without(NOT_IN_KURRENTDB));
    }

    /// Appends an event with a form of its id, and looks it up.
    private Row id(String form, String answer, UnaryOperator<String> write) {
        return new Row(
                form,
                answer,
                (front, s) -> {
                    UUID id = UUID.randomUUID();
                    front.append(Proposal.of(s, "A").withId(write.apply(id.toString())));
                    return client.get(id).stream().map(event -> event.type()).toList();
                });
    }

    @TestFactory
    Stream<DynamicNode> prefixes() {
        return run(
                prefix("a prefix", "[A, B]", s -> s + "-"),
                prefix("a final star stands for anything", "[A, B]", s -> s + "-*"),
                prefix("a star before it is a character", "[B]", s -> s + "-**"),
                prefix("a dot is a character", "[]", s -> s + "."),
                prefix("an empty prefix", "[A, B]", _ -> "")
                        .but(
                                INVALID,
                                "an empty parameter is usually a variable that was not set",
                                HTTP),
                prefix("the prefix of metadata", "[$metadata]", s -> "$$" + s),
                prefix("the prefix of a projection", "[]", _ -> "$ce-")
                        .but(
                                INVALID,
                                "its users expect events there, so it names the alternative",
                                KURRENTDB),
                listing("a list", 2, s -> s + "-"),
                listing("a list with a final star", 2, s -> s + "-*"),
                listing("a list with a star before it", 1, s -> s + "-**"));
    }

    private Row prefix(String name, String answer, UnaryOperator<String> prefix) {
        return new Row(
                        name,
                        answer,
                        (front, s) -> {
                            fill(s + "-a", "A");
                            fill(s + "-*", "B");
                            if (prefix.apply(s).startsWith("$$")) {
                                fill("$$" + s, "$metadata");
                            }
                            return typesOf(s, front.readAll(Option.PREFIX, prefix.apply(s)));
                        })
                .without(NO_PREFIX_IN_READ);
    }

    private Row listing(String name, int count, UnaryOperator<String> prefix) {
        return new Row(
                        name,
                        count,
                        (front, s) -> {
                            fill(s + "-a", "A");
                            fill(s + "-*", "B");
                            return front.list(prefix.apply(s)).size();
                        })
                .without(NOT_IN_KURRENTDB);
    }

    @TestFactory
    Stream<DynamicNode> times() {
        return run(
                time("UTC", "[B]", Instant::toString),
                time("an offset", "[B]", at -> at.atOffset(ZoneOffset.ofHours(2)).toString()),
                time("before 1970", "[A, B]", _ -> "1900-01-01T00:00:00Z"),
                time("the future", "[]", _ -> "2999-01-01T00:00:00Z"),
                time("a space for the T", "[B]", at -> at.toString().replace('T', ' '))
                        .without(TYPED_VALUES),
                time(
                                "microseconds",
                                "[B]",
                                at -> Long.toString(ChronoUnit.MICROS.between(Instant.EPOCH, at)))
                        .without(TYPED_VALUES),
                time("no zone", INVALID, _ -> "2024-05-31T13:45:40")
                        .without(TYPED_VALUES)
                        .but("[A, B]", "it knows the user's zone, and warns", CLI),
                time("a year", "[A, B]", _ -> "2024")
                        .without(TYPED_VALUES)
                        .but(INVALID, "people mean the year, and programs seconds since 1970", CLI),
                time("a day that does not exist", INVALID, _ -> "2024-02-30T00:00:00Z")
                        .without(TYPED_VALUES),
                time("a word", INVALID, _ -> "yesterday").without(TYPED_VALUES));
    }

    /// Reads from the commit time of the second of two events.
    private Row time(String form, String answer, Function<Instant, String> write) {
        return new Row(
                        form,
                        answer,
                        (front, s) -> {
                            fill(s, "A");
                            Instant second = fill(s, "B").commitTime().orElseThrow();
                            return typesOf(s, front.readAll(Option.TIME, write.apply(second)));
                        })
                .without(NOT_IN_KURRENTDB);
    }

    @TestFactory
    Stream<DynamicNode> places() {
        return run(
                new Row(
                        "a version is inclusive",
                        "[B, C]",
                        (front, s) -> types(front.read(filled(s, "A", "B", "C"), 1))),
                new Row(
                        "a version beyond the end",
                        "[]",
                        (front, s) -> types(front.read(filled(s, "A"), 7))),
                ordinal("an ordinal is exclusive", "[B]", text -> text)
                        .but("[A, B]", "its reads begin at their position", KURRENTDB),
                ordinal("a negative ordinal", INVALID, _ -> "-7")
                        .but(
                                "[]",
                                "its positions are unsigned, so this is beyond the end",
                                KURRENTDB),
                ordinal("an ordinal in quotes", INVALID, text -> '"' + text + '"')
                        .without(TYPED_NUMBERS)
                        .but("[B]", PASTED, CLI),
                checkpoint("a checkpoint of another front", "[B]", text -> text),
                checkpoint("a checkpoint in quotes", INVALID, text -> '"' + text + '"')
                        .but("[B]", PASTED, CLI),
                checkpoint(
                        "half a checkpoint", INVALID, text -> text.substring(0, text.length() / 2)),
                position("the position of a read of a key", "[B]", text -> text),
                position(
                        "a position without key and cluster",
                        "[B]",
                        text -> text.replaceFirst(".*/", "")),
                position("a position in quotes", INVALID, text -> '"' + text + '"')
                        .but("[B]", PASTED, CLI),
                position(
                        "a position of another cluster",
                        "HISTORY_MISMATCH",
                        text -> text.replaceFirst(".*/", UUID.randomUUID() + "/")),
                position("a position beyond the end", "HISTORY_MISMATCH", text -> text + "000000"),
                position(
                        "a position without its sequence",
                        INVALID,
                        text -> text.replaceFirst(":\\d+$", "")));
    }

    private Row ordinal(String name, String answer, UnaryOperator<String> change) {
        return new Row(
                name,
                answer,
                (front, s) -> {
                    String first = Long.toString(fill(s, "A").lastOrdinal());
                    return typesOf(
                            filled(s, "B"), front.readAll(Option.ORDINAL, change.apply(first)));
                });
    }

    private Row checkpoint(String name, String answer, UnaryOperator<String> change) {
        return new Row(
                        name,
                        answer,
                        (front, s) -> {
                            String first = http.checkpointAfter(filled(s, "A"));
                            return typesOf(
                                    filled(s, "B"),
                                    front.readAll(Option.CHECKPOINT, change.apply(first)));
                        })
                .without(NOT_IN_KURRENTDB);
    }

    private Row position(String name, String answer, UnaryOperator<String> change) {
        return new Row(
                        name,
                        answer,
                        (front, s) -> {
                            String first = http.positionOf(filled(s, "Z", "A"));
                            return types(front.readKey(filled(s, "B"), change.apply(first)));
                        })
                .without(NOT_IN_KURRENTDB)
                .without(TYPED_POSITIONS);
    }

    @TestFactory
    Stream<DynamicNode> namesAndLimits() {
        return run(
                event(
                        "a name with any characters",
                        "[A]",
                        s -> Proposal.of(s + " /%2F+?#*ü😀$", "A")),
                event("a name with a control character", INVALID, s -> Proposal.of(s + "\t", "A")),
                event("a reserved name", INVALID, s -> Proposal.of("$" + s, "A")),
                event("a reserved type", INVALID, s -> Proposal.of(s, "$A")),
                event("an empty type", INVALID, s -> Proposal.of(s, "")),
                event(
                        "the longest name",
                        "[A]",
                        s -> Proposal.of(s + "x".repeat(NAME_BYTES - s.length()), "A")),
                event(
                        "a name with too many bytes",
                        "TOO_LARGE",
                        s -> Proposal.of(s + "ü".repeat(NAME_BYTES / 2), "A")),
                event(
                        "a type that is too long",
                        "TOO_LARGE",
                        s -> Proposal.of(s, "x".repeat(NAME_BYTES + 1))),
                event(
                        "the largest event",
                        "[A]",
                        s -> Proposal.of(s, "A").withJson(json(EVENT_BYTES))),
                event(
                        "an event that is too large",
                        "TOO_LARGE",
                        s -> Proposal.of(s, "A").withJson(json(EVENT_BYTES + 1))));
    }

    /// Appends an event, and reads its stream.
    private static Row event(String name, String answer, Function<String, Proposal> proposal) {
        return new Row(
                name,
                answer,
                (front, s) -> {
                    Proposal event = proposal.apply(s);
                    front.append(event);
                    return types(front.read(event.stream(), 0));
                });
    }

    private static String json(int bytes) {
        return '"' + "x".repeat(bytes - 2) + '"';
    }

    @TestFactory
    Stream<DynamicNode> conflictsAndRepeats() {
        return run(
                expecting("none", 0),
                expecting("none", "VERSION_CONFLICT", "A"),
                expecting("exists", "VERSION_CONFLICT"),
                expecting("exists", 1, "A"),
                expecting("0", "VERSION_CONFLICT"),
                expecting("0", 1, "A"),
                expecting("0", "VERSION_CONFLICT", "A", "B"),
                repeat("a repeat gets the first answer", 0, event -> event),
                repeat("a repeat without its condition", 0, event -> event.expecting("any")),
                repeat(
                        "an id with other data",
                        "EVENT_ID_CONFLICT",
                        event -> event.withJson("1").expecting("any")),
                repeat(
                                "an id with other data and a wrong version",
                                "EVENT_ID_CONFLICT",
                                event -> event.withJson("1"))
                        .but("VERSION_CONFLICT", "its clients know no conflict of ids", KURRENTDB),
                repeat(
                                "a repeat that expects the current version",
                                0,
                                event -> event.expecting("1"))
                        .but("EVENT_ID_CONFLICT", "KurrentDB would append it again", KURRENTDB));
    }

    private Row expecting(String expected, Object answer, String... before) {
        return new Row(
                "expecting " + expected + " after " + List.of(before),
                answer,
                (front, s) ->
                        front.append(Proposal.of(filled(s, before), "New").expecting(expected)));
    }

    /// Appends an event that expects no stream, then another one, and then a form of the first.
    private Row repeat(String name, Object answer, UnaryOperator<Proposal> change) {
        return new Row(
                name,
                answer,
                (front, s) -> {
                    Proposal first = Proposal.of(s, "A").expecting("none");
                    front.append(first);
                    fill(s, "B");
                    return front.append(change.apply(first));
                });
    }

    @TestFactory
    Stream<DynamicNode> missingAndDeletedStreams() {
        String hasStatus = "the protocol has a status for it; the others ask for the bounds";
        return run(
                new Row("reading a missing stream", "[]", (front, s) -> front.read(s, 0))
                        .but("NOT_FOUND", hasStatus, HTTP, KURRENTDB),
                new Row(
                        "reading a trimmed stream",
                        "[B]",
                        (front, s) -> types(front.read(trimmed(s, 1), 0))),
                new Row(
                                "reading a stream without remaining events",
                                "[]",
                                (front, s) -> front.read(trimmed(s, 0), 0))
                        .but(
                                "NOT_FOUND",
                                "a deleted stream does not exist in KurrentDB",
                                KURRENTDB),
                new Row("reading after a tombstone", "[]", (front, s) -> front.read(closed(s), 0))
                        .but("STREAM_DELETED", hasStatus, HTTP, KURRENTDB),
                new Row(
                        "versions continue after a delete",
                        2,
                        (front, s) -> {
                            front.delete(filled(s, "A", "B"), false);
                            return front.append(Proposal.of(s, "C"));
                        }),
                new Row(
                                "a deleted stream is not new",
                                "VERSION_CONFLICT",
                                (front, s) ->
                                        front.append(
                                                Proposal.of(trimmed(s, 0), "C").expecting("none")))
                        .but(2, "a deleted stream does not exist in KurrentDB", KURRENTDB),
                new Row(
                        "appending after a tombstone",
                        "STREAM_DELETED",
                        (front, s) -> {
                            front.delete(filled(s, "A"), true);
                            return front.append(Proposal.of(s, "B"));
                        }),
                new Row("deleting twice", DONE, (front, s) -> delete(front, trimmed(s, 0), false)),
                new Row(
                                "deleting a missing stream",
                                "NOT_FOUND",
                                (front, s) -> delete(front, s, false))
                        .but(
                                DONE,
                                "the request says that it expects any state",
                                GRPC,
                                JAVA,
                                KURRENTDB),
                new Row(
                                "a tombstone for a missing stream",
                                DONE,
                                (front, s) -> delete(front, s, true))
                        .but("NOT_FOUND", "a mistyped name must not be closed for good", CLI),
                new Row(
                                "a second tombstone",
                                "STREAM_DELETED",
                                (front, s) -> delete(front, closed(s), true))
                        .but(DONE, "commands can be repeated", CLI));
    }

    private static String delete(Driver front, String stream, boolean isForGood) {
        front.delete(stream, isForGood);
        return DONE;
    }

    private String trimmed(String stream, int kept) {
        client.trim(filled(stream, "A", "B")).keepLast(kept).send();
        return stream;
    }

    private String closed(String stream) {
        client.trim(filled(stream, "A")).tombstone().send();
        return stream;
    }

    @TestFactory
    Stream<DynamicNode> systemEvents() {
        return run(
                event("metadata", "[$metadata]", s -> Proposal.of("$$" + s, "$metadata")),
                event("another type in metadata", INVALID, s -> Proposal.of("$$" + s, "A")),
                event("metadata in an ordinary stream", INVALID, s -> Proposal.of(s, "$metadata")),
                event("metadata of metadata", INVALID, s -> Proposal.of("$$$$" + s, "$metadata")),
                event("a forged placeholder", INVALID, s -> Proposal.of(s, "$skipped")),
                event("a forged notice", INVALID, s -> Proposal.of("$erased/" + s, "$erasure")),
                new Row(
                        "an erased event has a placeholder",
                        "[$skipped]",
                        (front, s) -> types(front.read(erased(s), 0))),
                new Row(
                        "all events show only metadata and placeholders",
                        "[$metadata, $skipped]",
                        (front, s) -> {
                            fill("$$" + erased(s), "$metadata");
                            trimmed(s + "-trimmed", 0);
                            return types(front.readAll(Option.NONE, "")).stream()
                                    .filter(type -> type.startsWith("$"))
                                    .distinct()
                                    .sorted()
                                    .toList();
                        }),
                new Row(
                                "notices on request",
                                "[$skipped, $erasure]",
                                (front, s) ->
                                        typesOf(erased(s), front.readAll(Option.NOTICES, "true")))
                        .without(NOT_IN_KURRENTDB),
                new Row(
                                "reading an internal stream",
                                "[]",
                                (front, s) -> {
                                    erased(s);
                                    return front.read("$erasure-requests", 0);
                                })
                        .but(
                                INVALID,
                                "its users expect system streams, so it names the alternative",
                                KURRENTDB),
                new Row(
                        "deleting an internal stream",
                        INVALID,
                        (front, s) -> {
                            erased(s);
                            return delete(front, "$erasure-requests", false);
                        }),
                new Row(
                                "a list has no streams of notices",
                                "[]",
                                (front, s) -> front.list("$erased/" + erased(s)))
                        .without(NOT_IN_KURRENTDB));
    }

    private String erased(String stream) {
        client.erasures().erase(Erase.stream(filled(stream, "A")).withId(stream));
        return stream;
    }

    @TestFactory
    Stream<DynamicNode> rights() {
        return Stream.of(
                        runAs(
                                "",
                                new Row(
                                        "no login",
                                        "UNAUTHENTICATED",
                                        (front, s) -> front.read(s, 0))),
                        runAs(
                                "rl_wrong",
                                new Row(
                                        "a wrong token",
                                        "UNAUTHENTICATED",
                                        (front, s) -> front.append(Proposal.of(s, "A")))),
                        runAs(
                                reader,
                                new Row(
                                        "a reader reads",
                                        "[A]",
                                        (front, s) -> types(front.read(filled(s, "A"), 0))),
                                event("a reader appends", DENIED, s -> Proposal.of(s, "A")),
                                new Row("a reader lists", DENIED, (front, s) -> front.list(s))
                                        .without(NOT_IN_KURRENTDB)),
                        runAs(
                                tenant,
                                event(
                                        "a tenant's own stream",
                                        "[A]",
                                        s -> Proposal.of("own-" + s, "A")),
                                event(
                                        "a tenant's own metadata",
                                        "[$metadata]",
                                        s -> Proposal.of("$$own-" + s, "$metadata")),
                                event(
                                        "a tenant appends to a foreign stream",
                                        DENIED,
                                        s -> Proposal.of(s, "A")),
                                new Row(
                                        "a tenant reads a foreign stream",
                                        DENIED,
                                        (front, s) -> front.read(filled(s, "A"), 0)),
                                new Row(
                                        "a tenant reads a missing foreign stream",
                                        DENIED,
                                        (front, s) -> front.read(s, 0)),
                                new Row(
                                        "a tenant follows a foreign stream",
                                        DENIED,
                                        (front, s) -> front.follow(filled(s, "A"))),
                                new Row(
                                                "a tenant looks up a foreign event",
                                                "NOT_FOUND",
                                                (front, s) ->
                                                        front.get(
                                                                fill(s, "A")
                                                                        .eventIds()
                                                                        .getFirst()
                                                                        .toString()))
                                        .without(NOT_IN_KURRENTDB),
                                new Row(
                                        "a tenant reads all events",
                                        "[Own]",
                                        (front, s) -> {
                                            fill("own-" + filled(s, "Foreign"), "Own");
                                            return typesOf(s, front.readAll(Option.NONE, ""));
                                        }),
                                new Row(
                                        "a writer deletes",
                                        DENIED,
                                        (front, s) ->
                                                delete(front, filled("own-" + s, "A"), false))))
                .flatMap(Function.identity());
    }

    @TestFactory
    Stream<DynamicNode> temporaryErrors() {
        return run(
                new Row(
                                "a subscription while there is no room",
                                "OVERLOADED",
                                (front, s) -> followWhileFull(front, filled(s, "A")).type())
                        .but("A", "the client repeats the call", JAVA, CLI)
                        .but(
                                "A",
                                "the node repeats the call, since these clients do not",
                                KURRENTDB));
    }

    /// Takes the node's only subscription, until the front has an answer or two seconds are over.
    private Seen followWhileFull(Driver front, String stream) {
        Awaitility.await()
                .atMost(PATIENCE)
                .until(() ->
                        Admin.of(client).monitoring().subscribers().byNode().values().stream()
                                .allMatch(List::isEmpty));
        CompletableFuture<Seen> first =
                GrpcDriver.call(() -> {
                    var _ = ((GrpcDriver) driver(GRPC, admin)).subscribe(stream).next();
                    CompletableFuture<Seen> attempt =
                            CompletableFuture.supplyAsync(
                                    () -> front.follow(stream),
                                    task -> Thread.ofPlatform().daemon().start(task));
                    attempt.handle((_, _) -> true)
                            .completeOnTimeout(false, 2, TimeUnit.SECONDS)
                            .join();
                    return attempt;
                });
        try {
            return first.orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS).join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof Driver.Failed failed ? failed : e;
        }
    }

    private Stream<DynamicNode> run(Row... rows) {
        return runAs(admin, rows);
    }

    private Stream<DynamicNode> runAs(String token, Row... rows) {
        return Stream.of(rows).map(row -> row.run(kind -> driver(kind, token)));
    }

    private Driver driver(Kind kind, String token) {
        return drivers.computeIfAbsent(
                new Login(kind, token),
                _ ->
                        switch (kind) {
                            case GRPC -> new GrpcDriver(GrpcDriver.loggedIn(node.channel(), token));
                            case JAVA -> JavaDriver.connect(node.port(), token);
                            case CLI -> cli(token);
                            case HTTP -> new HttpDriver(node.managementPort(), token);
                            case KURRENTDB ->
                                    new KurrentDbDriver(GrpcDriver.loggedIn(node.channel(), token));
                        });
    }

    private CliDriver cli(String token) {
        String server = "--server=localhost:" + node.port();
        try {
            return new CliDriver(
                    token.isEmpty()
                            ? List.of(server)
                            : List.of(
                                    server,
                                    "--token-file="
                                            + Files.writeString(
                                                    Files.createTempFile(folder, "token", ""),
                                                    token)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private AppendResult fill(String stream, String type) {
        return client.append(stream).event(EventData.json(type, "{}")).send();
    }

    private String filled(String stream, String... types) {
        Stream.of(types).forEach(type -> fill(stream, type));
        return stream;
    }

    private static List<String> types(List<Seen> events) {
        return events.stream().map(Seen::type).toList();
    }

    /// {@return the types of the events whose stream has a row's name in it}
    private static List<String> typesOf(String name, List<Seen> events) {
        return types(events.stream().filter(event -> event.stream().contains(name)).toList());
    }
}
