package io.ridgeline.it.limits;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.stub.StreamObserver;
import io.ridgeline.api.v1.AddUserRequest;
import io.ridgeline.api.v1.AppendAcrossRequest;
import io.ridgeline.api.v1.AppendRequest;
import io.ridgeline.api.v1.AppendResponse;
import io.ridgeline.api.v1.AppendResult;
import io.ridgeline.api.v1.AppendStreamRequest;
import io.ridgeline.api.v1.AppendStreamResponse;
import io.ridgeline.api.v1.AwaitGroupRequest;
import io.ridgeline.api.v1.AwaitGroupResponse;
import io.ridgeline.api.v1.ConsumeRequest;
import io.ridgeline.api.v1.ConsumerGroupsGrpc;
import io.ridgeline.api.v1.CreateGroupRequest;
import io.ridgeline.api.v1.DeleteGroupRequest;
import io.ridgeline.api.v1.EventStoreGrpc;
import io.ridgeline.api.v1.Filter;
import io.ridgeline.api.v1.GetGroupRequest;
import io.ridgeline.api.v1.GroupDefinition;
import io.ridgeline.api.v1.GroupMode;
import io.ridgeline.api.v1.GroupState;
import io.ridgeline.api.v1.GroupStatus;
import io.ridgeline.api.v1.ListGroupsRequest;
import io.ridgeline.api.v1.ListGroupsResponse;
import io.ridgeline.api.v1.ListStreamsRequest;
import io.ridgeline.api.v1.NewEvent;
import io.ridgeline.api.v1.Position;
import io.ridgeline.api.v1.Query;
import io.ridgeline.api.v1.ReadQueryRequest;
import io.ridgeline.api.v1.ReadStreamRequest;
import io.ridgeline.api.v1.RecordedEvent;
import io.ridgeline.api.v1.RegisterSchemaRequest;
import io.ridgeline.api.v1.RetentionGrpc;
import io.ridgeline.api.v1.RetentionRule;
import io.ridgeline.api.v1.SchemaRegistryGrpc;
import io.ridgeline.api.v1.SetRetentionRuleRequest;
import io.ridgeline.api.v1.ShortReadsRequest;
import io.ridgeline.api.v1.ShortReadsResponse;
import io.ridgeline.api.v1.SkipEventRequest;
import io.ridgeline.api.v1.UserInfo;
import io.ridgeline.api.v1.UsersGrpc;
import io.ridgeline.it.events.GrpcError;
import io.ridgeline.it.events.Requests;
import io.ridgeline.it.process.Cli;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.Processes;
import io.ridgeline.it.process.TestEnvironment;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.function.Executable;

/// Fills the stated limits of one node with the default heap, each with the most expensive
/// permitted requests. The stored things stay, so that they add up. Each test also runs alone.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("slow")
@Processes
class FullNodeIT {
    private static final int MIB = 1 << 20;
    private static final int NAME_BYTES = 512;
    private static final int SCHEMA_BYTES = 256 << 10;
    private static final String LONGEST_ERROR = Character.toString(0x1F4A5).repeat(500);
    private static final String CLASSES =
            allOf(13, _ -> "{\"pattern\":\"" + "\\\\pL".repeat(4_900) + "\"}");

    private final Path folder = TestEnvironment.folder(FullNodeIT.class, "node");
    private final Path users = folder.resolve("users.properties");
    private final Node.Launcher launcher =
            Node.on(folder.resolve("data"))
                    .loggingIn(Cli.addUser(folder, users, "root", "--role", "admin"))
                    .with("ridgeline.auth.users", users.toString())
                    .with("ridgeline.schema.validation", "enforce");
    private Node node = launcher.start();

    @AfterAll
    void stop() {
        assertThat(node.terminate().exit()).isZero();
    }

    @AfterEach
    void assertServes() {
        assertThat(node.log()).doesNotContain("OutOfMemoryError", "Cannot reserve");
        EventStoreGrpc.EventStoreBlockingStub events =
                node.events().withDeadlineAfter(1, TimeUnit.MINUTES);
        events.append(Requests.append(Requests.event("small", "Happened", "{}")));
        List<RecordedEvent> read = new ArrayList<>();
        events.readStream(ReadStreamRequest.newBuilder().setStream("small").build())
                .forEachRemaining(response -> read.addAll(response.getEventsList()));
        assertThat(read).isNotEmpty();
    }

    @Test
    @Order(1)
    void users() {
        UsersGrpc.UsersBlockingStub stub = UsersGrpc.newBlockingStub(node.channel());
        // The shortest prefixes take the most heap for their size.
        List<String> prefixes = shortNames(4_000);
        GrpcError refusal =
                fill(
                        100,
                        i ->
                                stub.addUser(
                                        AddUserRequest.newBuilder()
                                                .setUser(
                                                        UserInfo.newBuilder()
                                                                .setName("u" + i)
                                                                .addRoles("writer")
                                                                .addAllStreams(prefixes))
                                                .setTokenHash("sha256:%064x".formatted(i))
                                                .build()));

        assertRefusal(refusal, "TOO_LARGE", "for all users is 524288");
    }

    /// Each change stores all rules again, so the changes cannot overlap.
    @Test
    @Tag("long")
    @Order(2)
    void rulesOfRetention() {
        RetentionGrpc.RetentionBlockingStub stub = RetentionGrpc.newBlockingStub(node.channel());
        IntConsumer set =
                i ->
                        stub.setRetentionRule(
                                SetRetentionRuleRequest.newBuilder()
                                        .setRule(
                                                RetentionRule.newBuilder()
                                                        .setPrefix(longest("rule-" + i))
                                                        .setMaxCount(1)
                                                        .setMaxAgeSeconds(86_400))
                                        .build());
        IntStream.range(0, 1_000).forEach(set);

        assertRefused(() -> set.accept(1_000), "COMMAND_REFUSED", "1000 rules");
    }

    /// Each skip stores all earlier ones again, so the skips cannot overlap.
    @Test
    @Tag("long")
    @Order(3)
    void skippedEvents() {
        AppendResponse stored = appendToLongestStreams("skipped", 0, 1_000);
        appendToLongestStreams("skipped", 1_000, 1_001);
        IntConsumer skip =
                i ->
                        node.admin()
                                .skipEvent(
                                        SkipEventRequest.newBuilder()
                                                .setPartition(stored.getPosition().getPartition())
                                                .setHistory(stored.getPosition().getHistory())
                                                .setSequence(stored.getFirstSequence() + i)
                                                .setReason("€".repeat(500))
                                                .build());
        IntStream.range(0, 1_000).forEach(skip);

        assertRefused(() -> skip.accept(1_000), "COMMAND_REFUSED", "1000 events", "maximum");
    }

    /// Without a limit, each of these takes more than the heap. Any user may ask for a dry run.
    @Test
    @Order(4)
    void schemasThatExpandAreRefusedBeforeTheyFillTheHeap() {
        String nested = "{\"not\":".repeat(50) + allOf(80_000, _ -> "{}") + "}".repeat(50);
        String references = allOf(50, i -> "{\"$ref\":\"#/x" + "/not".repeat(i) + "\"}");
        String smaller = "{\"not\":".repeat(50) + allOf(15_000, _ -> "{}") + "}".repeat(50);
        String byUri = references.replace("#", "urn:s#").substring(1);
        // Each reference is looked up under each id.
        String lookups =
                allOf(
                        14_000,
                        i -> (i < 8_000 ? "{\"$id\":\"%x\"}" : "{\"$ref\":\"#/%x\"}").formatted(i));
        for (String schema :
                List.of(
                        CLASSES,
                        lookups,
                        "{\"x\":" + nested + "," + references.substring(1),
                        "{\"$id\":\"urn:s\",\"x\":" + smaller + "," + byUri)) {
            assertRefused(
                    () -> register("Expanding", schema),
                    "INVALID_REQUEST",
                    "memory",
                    "RIDGELINE_HEAP");
        }
    }

    @Test
    @Order(4)
    void aLargeSchemaCanBeImportedAndRegisteredAgain() {
        RegisterSchemaRequest.Builder request =
                RegisterSchemaRequest.newBuilder()
                        .setType("Imported")
                        .setFormat("json-schema")
                        .setDefinition(
                                ByteString.copyFromUtf8(
                                        "{\"pattern\":\"" + "\\\\pL".repeat(1_600) + "\"}"));
        SchemaRegistryGrpc.SchemaRegistryBlockingStub registry =
                SchemaRegistryGrpc.newBlockingStub(node.channel());
        assertRefused(() -> registry.registerSchema(request.build()), "INVALID_REQUEST", "memory");

        request.setSchemaId(1);
        assertRefused(
                () ->
                        registry.registerSchema(
                                request.clone()
                                        .setDefinition(ByteString.copyFromUtf8(CLASSES))
                                        .build()),
                "INVALID_REQUEST",
                "memory");
        registry.registerSchema(request.clone().setDryRun(true).build());
        registry.registerSchema(request.build());

        assertThat(registry.registerSchema(request.clearSchemaId().build()).getDuplicate())
                .isTrue();
    }

    /// Together, the compiled schemas are larger than the heap.
    @Test
    @Order(5)
    void theSchemaRegistry() {
        String schema = allOf(1, _ -> "{\"pattern\":\"" + "\\\\pL".repeat(1_200) + "\"}");
        String largest = schema + " ".repeat(SCHEMA_BYTES - schema.length());
        assertRefused(
                () -> register("Checked", largest + " "), "TOO_LARGE", "definition", "262144");

        GrpcError refusal =
                fill(
                        33,
                        i -> {
                            register("Checked" + i, largest);
                            node.events()
                                    .append(
                                            Requests.append(
                                                    Requests.event(
                                                            "checked", "Checked" + i, "{}")));
                        });

        assertRefusal(refusal, "TOO_LARGE", "registry", "8388608");
        inParallel(
                8,
                i ->
                        node.events()
                                .append(
                                        Requests.append(
                                                Requests.event(
                                                        "checked",
                                                        "Checked" + i,
                                                        "[" + "{},".repeat(99_998) + "{}]"))));
        assertRefused(
                () ->
                        node.events()
                                .append(
                                        Requests.append(
                                                Requests.event(
                                                        "checked",
                                                        "Checked0",
                                                        "[" + "{},".repeat(99_999) + "{}]"))),
                "SCHEMA_MISMATCH",
                "200000 tokens");
    }

    @Test
    @Order(6)
    void parkedStreams() {
        appendToLongestStreams("parked", 0, 1_000);
        appendToLongestStreams("parked", 1_000, 1_001);

        assertThat(parkAll("parking", GroupMode.GROUP_MODE_SHARED, "parked"))
                .returns(GroupState.GROUP_STATE_STOPPED, GroupStatus::getState)
                .returns(1_000, GroupStatus::getParkedStreams);
        patiently().until(() -> memory("used", "parked") > 2 * MIB);
    }

    @Test
    @Tag("long")
    @Order(7)
    void parkedStreamsOfAllGroups() {
        appendToLongestStreams("stuck", 0, 1_000);
        int room = groupNames().contains("parking") ? 9 : 10;
        inParallel(
                room,
                i ->
                        assertThat(
                                        parkAll("stuck-" + i, GroupMode.GROUP_MODE_SHARED, "stuck")
                                                .getParkedStreams())
                                .isEqualTo(1_000));

        assertThat(parkAll("stuck-last", GroupMode.GROUP_MODE_SHARED, "stuck").getPauseReason())
                .contains("10000 parked streams, which is the limit");
    }

    @Test
    @Tag("long")
    @Order(8)
    void parkedEvents() {
        inParallel(23, i -> appendToLongestStreams("failing", i * 1_000, (i + 1) * 1_000));

        assertThat(parkAll("by-event", GroupMode.GROUP_MODE_BY_EVENT, "failing").getPauseReason())
                .contains("MiB, which is the limit for the heap of their leader");
        patiently().until(() -> memory("used", "parked") >= memory("limit", "parked"));
    }

    /// Runs before other groups take the memory for parking.
    @Test
    @Tag("long")
    @Order(5)
    void parkedEventsOfOneGroup() {
        inParallel(
                101,
                i ->
                        node.events()
                                .append(
                                        Requests.append(
                                                IntStream.range(0, 1_000)
                                                        .mapToObj(_ -> event("jobs-" + i, 1))
                                                        .toArray(NewEvent[]::new))));
        double appends = memory("limit", "appends");

        assertThat(parkAll("jobs", GroupMode.GROUP_MODE_BY_EVENT, "jobs-"))
                .returns(GroupState.GROUP_STATE_STOPPED, GroupStatus::getState)
                .returns(100_000, GroupStatus::getParkedStreams);
        patiently().until(() -> memory("limit", "appends") < appends - 8 * MIB);
        assertServes();

        groups().deleteGroup(DeleteGroupRequest.newBuilder().setGroup("jobs").build());
        patiently().until(() -> memory("used", "parked") == 0);
    }

    private double memory(String figure, String use) {
        return node.metric("ridgeline_memory_" + figure + "_bytes", "use=\"" + use + "\"");
    }

    /// Without a limit, sixty groups with these patterns take more than the heap.
    @Test
    @Order(9)
    void definitionsOfGroups() {
        GroupDefinition.Builder patterns = GroupDefinition.newBuilder();
        patterns.getFilterBuilder()
                .setStreamPattern("\\pL".repeat(341))
                .setTypePattern("\\pL".repeat(341));
        GroupDefinition.Builder types = GroupDefinition.newBuilder();
        types.getFilterBuilder().addAllTypes(shortNames(3_500));
        GroupDefinition.Builder labels = GroupDefinition.newBuilder();
        shortNames(2_000).forEach(name -> labels.putLabels(name, ""));
        for (GroupDefinition.Builder definition : List.of(patterns, labels, types)) {
            groupNames().stream()
                    .filter(name -> name.startsWith("large-"))
                    .forEach(name ->
                            groups().deleteGroup(
                                            DeleteGroupRequest.newBuilder()
                                                    .setGroup(name)
                                                    .build()));

            assertRefusal(
                    fill(100, i -> create("large-" + i, definition)),
                    "COMMAND_REFUSED",
                    "memory",
                    "RIDGELINE_HEAP");
            assertThat(groupNames()).contains("large-0");
        }
        assertRefused(
                () -> create("larger", types.putLabels("a", "b".repeat(4_000))),
                "TOO_LARGE",
                "definition",
                "16384");
        create("growing", GroupDefinition.newBuilder());
        assertRefused(
                () -> create("growing", labels.putLabels("a", "b".repeat(200))),
                "COMMAND_REFUSED",
                "memory");
    }

    /// Runs first, since each member reads the logs by itself, which takes long on a full node.
    @Test
    @Order(0)
    void membersAndTheirBatches() {
        inParallel(16, i -> node.events().append(Requests.append(event("busy-" + i, MIB))));
        create("crowded", ofPrefix(GroupMode.GROUP_MODE_SHARED, "busy-"));
        ConsumeRequest.Join.Builder join =
                ConsumeRequest.Join.newBuilder()
                        .setGroup("crowded")
                        .setMember("m".repeat(100))
                        .setBatches(1_000)
                        .setBatchEvents(4_096);
        List<RawMember> members = new ArrayList<>();
        try {
            for (int i = 0; i < 64; i++) {
                members.add(new RawMember(node.channel(), join, null));
            }
            members.forEach(RawMember::awaitAssignment);
            patiently().until(() -> members.stream().anyMatch(member -> member.batches() > 0));

            assertRefused(() -> join(join), "COMMAND_REFUSED", "64 members");
            assertRefused(
                    () -> join(join.clone().setBatches(1_001)),
                    "TOO_LARGE",
                    "join.batches",
                    "1000");
            assertRefused(
                    () -> join(join.clone().setBatchEvents(4_097)),
                    "TOO_LARGE",
                    "join.batch_events",
                    "4096");
            assertServes();
        } finally {
            members.forEach(RawMember::close);
        }
    }

    @Test
    @Order(0)
    void batchesInFlight() {
        appendToLongestStreams("flying", 0, 1_000);
        appendToLongestStreams("flying", 1_000, 1_001);
        create("flying", ofPrefix(GroupMode.GROUP_MODE_SHARED, "flying"));
        ConsumeRequest.Join.Builder join =
                ConsumeRequest.Join.newBuilder()
                        .setGroup("flying")
                        .setBatches(1_000)
                        .setBatchEvents(1);
        try (RawMember member = new RawMember(node.channel(), join, null)) {
            patiently().until(() -> member.batches() >= 1_000);
            assertServes();

            assertThat(member.batches()).isEqualTo(1_000);
        }
    }

    /// Without a limit, each call would hold the names of a thousand streams three times.
    @Test
    @Order(11)
    void callsThatAwaitAGroup() {
        create("idle", ofPrefix(GroupMode.GROUP_MODE_SHARED, "awaited-"));
        AwaitGroupRequest request =
                AwaitGroupRequest.newBuilder()
                        .setGroup("idle")
                        .setPosition(
                                Position.newBuilder()
                                        .addPartitions(
                                                appendToLongestStreams("awaited", 0, 1_000)
                                                        .getPosition()))
                        .setTimeoutMillis(3_600_000)
                        .build();
        ManagedChannel channel = node.newChannel();
        try {
            Responses<AwaitGroupResponse> responses = new Responses<>();
            for (int i = 0; i < 200; i++) {
                ConsumerGroupsGrpc.newStub(channel).awaitGroup(request, responses);
            }

            assertRefused(responses::await, "OVERLOADED", "awaits a group", "RIDGELINE_HEAP");
            assertServes();
        } finally {
            channel.shutdownNow();
        }
        patiently().until(() -> memory("used", "subscriptions") < MIB);
    }

    @Test
    @Order(12)
    void queries() {
        Query.Builder query = Query.newBuilder();
        for (int i = 0; i < 256; i++) {
            query.addItemsBuilder()
                    .addTagsBuilder()
                    .setKey("k".repeat(256))
                    .setValue("%01024d".formatted(i));
        }
        // Each item repeats the tags of the filter, which are too many for an index.
        Filter.Builder filter = Filter.newBuilder().setQuery(query);
        query.getItemsList().forEach(item -> filter.addTags(item.getTags(0)));
        ReadQueryRequest read =
                ReadQueryRequest.newBuilder().setPartitionKey("small").setFilter(filter).build();
        AppendRequest.Builder append = Requests.append(event("unique", 1)).toBuilder();
        append.addConditionsBuilder().getNoMatchBuilder().setQuery(query);

        node.events().append(append.build());
        inParallel(
                16,
                _ ->
                        node.events()
                                .readQuery(read)
                                .forEachRemaining(response ->
                                        assertThat(response.getEventsList()).isEmpty()));

        append.getConditionsBuilder(0)
                .getNoMatchBuilder()
                .getQueryBuilder()
                .addItemsBuilder()
                .addTypes("T");
        assertRefused(
                () -> node.events().append(append.build()), "TOO_LARGE", "query.items", "256");
    }

    /// Without a limit, the results of one message would take 60 MB.
    @Test
    @Order(13)
    void shortReads() {
        node.events().append(Requests.append(event("short", 60_000)));
        ShortReadsRequest.Builder message = ShortReadsRequest.newBuilder();
        for (int i = 0; i < 1_000; i++) {
            message.addReadsBuilder()
                    .setId(i)
                    .getStreamBuilder()
                    .setStream("short")
                    .getFilterBuilder()
                    .addTypes("T")
                    .addTypes("t".repeat(230));
        }
        Function<ShortReadsRequest, List<ShortReadsResponse>> send =
                request -> exchange(node.eventsAsync()::shortReads, List.of(request));

        assertThat(send.apply(message.build()))
                .flatMap(ShortReadsResponse::getResultsList)
                .hasSize(1_000)
                .allMatch(result -> result.getEvents().getEventsCount() == 1);

        message.addReadsBuilder().setId(1_000).getStreamBuilder().setStream("short");
        assertRefused(() -> send.apply(message.build()), "TOO_LARGE", "reads", "1000");
        message.getReadsBuilder(0).getStreamBuilder().setStream("s".repeat(256 << 10));
        assertRefused(() -> send.apply(message.build()), "TOO_LARGE", "message", "262144");
    }

    /// Beyond `call-appends` and `call-bytes`, the node makes the caller wait.
    @Test
    @Order(14)
    void unansweredAppendsOfACall() {
        AppendStreamRequest.Builder many = AppendStreamRequest.newBuilder();
        for (int i = 0; i < 4_096; i++) {
            many.addAppends(Requests.append(event(longest("streamed"), 500)));
        }
        List<AppendStreamRequest> messages = new ArrayList<>(List.of(many.build()));
        for (int i = 0; i < 20; i++) {
            messages.add(
                    AppendStreamRequest.newBuilder()
                            .addAppends(Requests.append(event("streamed-" + i, MIB)))
                            .build());
        }

        assertThat(exchange(node.eventsAsync()::appendStream, messages))
                .flatMap(AppendStreamResponse::getResultsList)
                .hasSize(4_096 + 20)
                .allMatch(AppendResult::hasAppended);

        many.addAppends(Requests.append(event("streamed", 1)));
        assertRefused(
                () -> exchange(node.eventsAsync()::appendStream, List.of(many.build())),
                "TOO_LARGE",
                "ridgeline.limits.call-appends");
    }

    @Test
    @Order(15)
    void partitionKeysOfATransaction() {
        IntFunction<AppendAcrossRequest> across =
                keys ->
                        AppendAcrossRequest.newBuilder()
                                .addAllParts(
                                        IntStream.range(0, keys)
                                                .mapToObj(i ->
                                                        Requests.append(
                                                                event(
                                                                        longest("across-" + i),
                                                                        4 * MIB / keys - 4_000)))
                                                .toList())
                                .build();

        assertThat(node.events().appendAcross(across.apply(16)).getPartsCount()).isEqualTo(16);
        assertRefused(
                () -> node.events().appendAcross(across.apply(17)), "TOO_LARGE", "parts", "16");
    }

    /// The lookup of each stream reads the transaction, which would be 4 GB for a full page.
    @Test
    @Order(16)
    void aPageOfStreams() {
        AppendRequest.Builder append = AppendRequest.newBuilder().setPartitionKey("listed");
        IntStream.range(0, 1_000)
                .forEach(i -> append.addEvents(event(longest("listed-" + i), 3_000)));
        node.events().append(append.build());
        ListStreamsRequest.Builder list =
                ListStreamsRequest.newBuilder().setPrefix("listed-").setLimit(1_000);

        inParallel(
                2,
                _ ->
                        assertThat(node.admin().listStreams(list.build()).getStreamsCount())
                                .isLessThan(1_000));

        assertRefused(
                () -> node.admin().listStreams(list.setLimit(1_001).build()),
                "INVALID_REQUEST",
                "limit",
                "at most 1000");
    }

    /// Their definitions are the largest that a full share still admits.
    @Test
    @Order(17)
    void theNumberOfGroups() {
        GroupDefinition.Builder definition = GroupDefinition.newBuilder();
        definition.getFilterBuilder().addAllTypes(shortNames(14));
        GroupDefinition built = definition.build();
        inParallel(
                2_000 - groupNames().size(), i -> create("%0100d".formatted(i), built.toBuilder()));

        assertRefused(() -> create("one-more", definition), "COMMAND_REFUSED", "2000 groups");
        assertRefused(
                () -> create("g".repeat(101), definition), "INVALID_REQUEST", "100 characters");
    }

    @Test
    @Order(18)
    void theFullNodeStartsAgain() {
        List<String> before = groupNames();
        assertThat(node.terminate().exit()).isZero();

        node = launcher.start();

        patiently().ignoreExceptions().until(() -> groupNames().equals(before));
    }

    private ConsumerGroupsGrpc.ConsumerGroupsBlockingStub groups() {
        return ConsumerGroupsGrpc.newBlockingStub(node.channel());
    }

    private void create(String group, GroupDefinition.Builder definition) {
        groups().createGroup(
                        CreateGroupRequest.newBuilder()
                                .setGroup(group)
                                .setDefinition(definition)
                                .build());
    }

    private static GroupDefinition.Builder ofPrefix(GroupMode mode, String prefix) {
        return GroupDefinition.newBuilder()
                .setMode(mode)
                .setFilter(Filter.newBuilder().addStreamPrefixes(prefix));
    }

    private List<String> groupNames() {
        List<String> names = new ArrayList<>();
        String token = "";
        do {
            ListGroupsResponse page =
                    groups().listGroups(ListGroupsRequest.newBuilder().setPageToken(token).build());
            page.getGroupsList().forEach(group -> names.add(group.getName()));
            token = page.getNextPageToken();
        } while (!token.isEmpty());
        return names;
    }

    private void join(ConsumeRequest.Join.Builder join) {
        try (RawMember member = new RawMember(node.channel(), join, null)) {
            member.awaitAssignment();
        }
    }

    /// {@return the status of a new group that has parked events until it was stopped or paused}
    private GroupStatus parkAll(String group, GroupMode mode, String prefix) {
        create(group, ofPrefix(mode, prefix));
        ConsumeRequest.Join.Builder join =
                ConsumeRequest.Join.newBuilder()
                        .setGroup(group)
                        .setBatches(1_000)
                        .setBatchEvents(1);
        try (RawMember _ = new RawMember(node.channel(), join, LONGEST_ERROR)) {
            return Awaitility.await()
                    .atMost(Duration.ofMinutes(10))
                    .until(
                            () ->
                                    groups().getGroup(
                                                    GetGroupRequest.newBuilder()
                                                            .setGroup(group)
                                                            .build()),
                            status ->
                                    status.getState() == GroupState.GROUP_STATE_STOPPED
                                            || status.getState() == GroupState.GROUP_STATE_PAUSED);
        }
    }

    private void register(String type, String schema) {
        SchemaRegistryGrpc.newBlockingStub(node.channel())
                .registerSchema(
                        RegisterSchemaRequest.newBuilder()
                                .setType(type)
                                .setFormat("json-schema")
                                .setDefinition(ByteString.copyFromUtf8(schema))
                                .build());
    }

    private static String allOf(int count, IntFunction<String> part) {
        return IntStream.range(0, count)
                .mapToObj(part)
                .collect(Collectors.joining(",", "{\"allOf\":[", "]}"));
    }

    /// Appends one event to each stream, in one transaction.
    private AppendResponse appendToLongestStreams(String prefix, int first, int end) {
        AppendRequest.Builder append = AppendRequest.newBuilder().setPartitionKey(longest(prefix));
        IntStream.range(first, end)
                .forEach(i -> append.addEvents(event(longest(prefix + "-" + i), 1)));
        return node.events().append(append.build());
    }

    private static NewEvent event(String stream, int bytes) {
        return Requests.event(stream, "T", "").toBuilder()
                .setData(ByteString.copyFrom(new byte[bytes]))
                .build();
    }

    /// One character beyond Latin-1 doubles the heap for a string.
    private static String longest(String start) {
        return start + "€" + "x".repeat(NAME_BYTES - start.length() - 3);
    }

    private static List<String> shortNames(int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> Character.toString('0' + i / 70) + Character.toString('0' + i % 70))
                .toList();
    }

    private static ConditionFactory patiently() {
        return Awaitility.await().atMost(Duration.ofMinutes(2));
    }

    private static void inParallel(int count, IntConsumer call) {
        try (ExecutorService threads = Executors.newFixedThreadPool(16)) {
            IntStream.range(0, count)
                    .mapToObj(i -> CompletableFuture.runAsync(() -> call.accept(i), threads))
                    .toList()
                    .forEach(CompletableFuture::join);
        }
    }

    /// {@return the error of the first call that fails}
    private static GrpcError fill(int callsMax, IntConsumer call) {
        return GrpcError.by(() -> IntStream.range(0, callsMax).forEach(call));
    }

    private static void assertRefused(Executable call, String code, String... words) {
        assertRefusal(GrpcError.of(assertThrows(RuntimeException.class, call)), code, words);
    }

    private static void assertRefusal(GrpcError refusal, String code, String... words) {
        assertThat(refusal.code()).as("%s", refusal).isEqualTo(code);
        assertThat(refusal.message()).contains(words);
    }

    /// {@return all responses of a call that streams in both directions}
    private static <Q, R> List<R> exchange(
            Function<StreamObserver<R>, StreamObserver<Q>> method, List<Q> messages) {
        Responses<R> responses = new Responses<>();
        StreamObserver<Q> requests = method.apply(responses);
        messages.forEach(requests::onNext);
        requests.onCompleted();
        return responses.await();
    }

    /// Collects responses until the first call ends.
    private static final class Responses<R> implements StreamObserver<R> {
        private final List<R> all = Collections.synchronizedList(new ArrayList<>());
        private final CompletableFuture<List<R>> end = new CompletableFuture<>();

        List<R> await() {
            return end.orTimeout(2, TimeUnit.MINUTES).join();
        }

        @Override
        public void onNext(R response) {
            all.add(response);
        }

        @Override
        public void onError(Throwable failure) {
            end.completeExceptionally(failure);
        }

        @Override
        public void onCompleted() {
            end.complete(all);
        }
    }
}
