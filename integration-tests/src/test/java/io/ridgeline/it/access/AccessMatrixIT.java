package io.ridgeline.it.access;

import static io.ridgeline.it.events.Requests.append;
import static io.ridgeline.it.events.Requests.event;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Empty;
import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.grpc.reflection.v1.ServerReflectionRequest;
import io.grpc.reflection.v1.ServerReflectionResponse;
import io.grpc.reflection.v1.ServiceResponse;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.restassured.RestAssured;
import io.restassured.specification.RequestSpecification;
import io.ridgeline.admin.Admin;
import io.ridgeline.admin.Users;
import io.ridgeline.api.v1.AppendAcrossRequest;
import io.ridgeline.api.v1.AppendInOrderRequest;
import io.ridgeline.api.v1.AppendRequest;
import io.ridgeline.api.v1.AwaitGroupRequest;
import io.ridgeline.api.v1.ConsumeRequest;
import io.ridgeline.api.v1.DeleteGroupRequest;
import io.ridgeline.api.v1.EraseRequest;
import io.ridgeline.api.v1.EventStoreGrpc;
import io.ridgeline.api.v1.GetBoundsRequest;
import io.ridgeline.api.v1.GetGroupRequest;
import io.ridgeline.api.v1.GetRoutingRequest;
import io.ridgeline.api.v1.ListAuditRecordsRequest;
import io.ridgeline.api.v1.ListTimersRequest;
import io.ridgeline.api.v1.ParkedSelection;
import io.ridgeline.api.v1.ReadStreamRequest;
import io.ridgeline.api.v1.RetentionRule;
import io.ridgeline.api.v1.RetryParkedStreamsRequest;
import io.ridgeline.api.v1.SetRetentionRuleRequest;
import io.ridgeline.api.v1.SetStreamMetadataRequest;
import io.ridgeline.api.v1.SkipEventRequest;
import io.ridgeline.api.v1.SubscribeRequest;
import io.ridgeline.api.v1.TimerRequest;
import io.ridgeline.api.v1.UserInfo;
import io.ridgeline.client.AccessDeniedException;
import io.ridgeline.client.Erase;
import io.ridgeline.client.EventData;
import io.ridgeline.client.Expect;
import io.ridgeline.client.GroupMember;
import io.ridgeline.client.GroupStatus;
import io.ridgeline.client.Position;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import io.ridgeline.it.process.Cli;
import io.ridgeline.it.process.Command;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.Outcome;
import io.ridgeline.it.process.Processes;
import io.ridgeline.it.process.TestEnvironment;
import io.ridgeline.it.wire.Http;
import io.ridgeline.it.wire.KurrentDbCalls;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// Every gRPC method and HTTP route against every role, with and without a limit to streams. The
/// methods are those that the node lists by reflection, so a new one fails until it has a row here.
/// `ManagementRoutesTest` does the same for routes.
@Processes
class AccessMatrixIT {
    private static final String OWN = "own-";
    private static final String FOREIGN = "foreign-1";

    /// A group of the stream [#FOREIGN].
    private static final String GROUP = "others";

    /// A user.
    ///
    /// @param token empty for a caller without a login
    private record Caller(List<String> roles, boolean isLimited, String token) {
        boolean has(String... some) {
            return roles.contains("admin") || Stream.of(some).anyMatch(roles::contains);
        }

        @Override
        public String toString() {
            return token.isEmpty() ? "nobody" : roles + (isLimited ? " limited" : "");
        }
    }

    /// The callers that a method or a route admits.
    private enum Audience {
        EVERYBODY,
        ALL_USERS,
        ANY_ROLE,
        READERS,
        READERS_OF_THE_STREAM,
        WRITERS,
        WRITERS_OF_THE_STREAM,
        TRIMMERS_OF_THE_STREAM,
        ERASERS_OF_THE_STREAM,
        ERASERS_AND_OPERATORS,
        READERS_AND_OPERATORS_OF_THE_STREAM,
        OPERATORS,
        UNLIMITED_OPERATORS,
        BACKUPS,
        RESTORES,
        ADMINS;

        boolean admits(Caller caller) {
            boolean reads = caller.has("reader", "writer", "trimmer");
            boolean writes = caller.has("writer", "trimmer");
            boolean operatesAll = caller.has("operator") && !caller.isLimited();
            return switch (this) {
                case EVERYBODY -> true;
                case ALL_USERS -> !caller.token().isEmpty();
                case ANY_ROLE -> reads || caller.has("operator", "eraser");
                case READERS_AND_OPERATORS_OF_THE_STREAM ->
                        (reads || caller.has("operator")) && !caller.isLimited();
                case READERS -> reads;
                case READERS_OF_THE_STREAM -> reads && !caller.isLimited();
                case WRITERS -> writes;
                case WRITERS_OF_THE_STREAM -> writes && !caller.isLimited();
                case TRIMMERS_OF_THE_STREAM -> caller.has("trimmer") && !caller.isLimited();
                case ERASERS_OF_THE_STREAM -> caller.has("eraser") && !caller.isLimited();
                case ERASERS_AND_OPERATORS -> caller.has("eraser", "operator");
                case OPERATORS -> caller.has("operator");
                case UNLIMITED_OPERATORS -> operatesAll;
                case BACKUPS -> operatesAll && reads;
                case RESTORES -> operatesAll && writes;
                case ADMINS -> caller.has();
            };
        }
    }

    private static final Path FOLDER = TestEnvironment.folder(AccessMatrixIT.class, "node");
    private static final List<Caller> CALLERS = new ArrayList<>();

    private static Node node;
    private static Caller admin;
    private static RecordedEvent foreign;

    @BeforeAll
    static void start() {
        Path users = FOLDER.resolve("users.properties");
        admin =
                new Caller(
                        List.of("admin"),
                        false,
                        Cli.addUser(FOLDER, users, "root", "--role", "admin"));
        node =
                Node.on(FOLDER.resolve("data"))
                        .with("ridgeline.auth.users", users.toString())
                        .with("ridgeline.auth.shared-keys", "cart-*")
                        .with("ridgeline.partitions", "1")
                        .start();
        CALLERS.add(new Caller(List.of(), false, ""));
        CALLERS.add(admin);
        for (String roles :
                List.of(
                        "",
                        "reader",
                        "writer",
                        "trimmer",
                        "eraser",
                        "operator",
                        "operator,reader",
                        "operator,writer")) {
            CALLERS.add(add(roles, false));
            CALLERS.add(add(roles, true));
        }
        try (RidgelineClient client = client(admin)) {
            client.append(FOREIGN)
                    .event("Happened", "{}")
                    .send(); // It matches no event, so that waiting for it ends without a member.
            client.group(GROUP).source(Source.stream(FOREIGN)).type("Never").create();
            foreign = client.read(Source.stream(FOREIGN)).stream().toList().getFirst();
        }
    }

    private static Caller add(String roles, boolean isLimited) {
        Caller caller =
                new Caller(
                        roles.isEmpty() ? List.of() : List.of(roles.split(",")),
                        isLimited,
                        Users.newToken());
        try (RidgelineClient client = client(admin)) {
            Admin.of(client)
                    .users()
                    .add(
                            UserInfo.newBuilder()
                                    .setName(name(caller))
                                    .addAllRoles(caller.roles())
                                    .addAllStreams(isLimited ? List.of(OWN) : List.of())
                                    .build(),
                            caller.token());
        }
        return caller;
    }

    private static String name(Caller caller) {
        return "user" + Integer.toHexString(caller.token().hashCode());
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static RidgelineClient client(Caller caller) {
        return RidgelineClient.builder()
                .servers("127.0.0.1:" + node.port())
                .token(caller.token())
                .build();
    }

    private static Channel channel(Caller caller) {
        Metadata headers = new Metadata();
        if (!caller.token().isEmpty()) {
            headers.put(
                    Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER),
                    "Bearer " + caller.token());
        }
        return ClientInterceptors.intercept(
                node.channel(), MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    private static SortedMap<String, Audience> methods() {
        SortedMap<String, Audience> rows = new TreeMap<>();
        put(rows, Audience.EVERYBODY, "Health", "Check Watch");
        put(rows, Audience.ALL_USERS, "ServerReflection", "ServerReflectionInfo");
        put(rows, Audience.ALL_USERS, "EventStore", "GetRouting");
        put(
                rows,
                Audience.READERS,
                "EventStore",
                "ReadPartition ReadAll ReadQuery GetEvent ShortReads ReportProgress");
        put(rows, Audience.READERS_OF_THE_STREAM, "EventStore", "ReadStream Subscribe GetBounds");
        put(rows, Audience.WRITERS, "EventStore", "AppendStream");
        put(
                rows,
                Audience.WRITERS_OF_THE_STREAM,
                "EventStore",
                "Append AppendAcross AppendInOrder");
        put(rows, Audience.ALL_USERS, "Admin", "GetStatus");
        put(
                rows,
                Audience.OPERATORS,
                "Admin",
                "GetNodeDetails ListSubscribers ListLocks ListAuditRecords ListStreams VerifyReplica TransferPartition ChangeReplica ChangeQuorum SyncReplica RecoverPartition RejoinPartition FinishUpgrade GetLayout ChangeLayout");
        put(rows, Audience.UNLIMITED_OPERATORS, "Admin", "GetDiagnostics SkipEvent");
        put(
                rows,
                Audience.BACKUPS,
                "Admin",
                "ExportReplica GetBackupPoint ReadTransactions ListTimeMarks RecordBackup");
        put(rows, Audience.RESTORES, "Admin", "BeginRestore RestoreTransactions FinishRestore");
        put(rows, Audience.ANY_ROLE, "SchemaRegistry", "ListSchemas");
        put(
                rows,
                Audience.UNLIMITED_OPERATORS,
                "SchemaRegistry",
                "RegisterSchema SetCompatibility ResumeSchemas");
        put(rows, Audience.READERS_OF_THE_STREAM, "ConsumerGroups", "Consume AdvanceGroup");
        put(rows, Audience.ANY_ROLE, "ConsumerGroups", "ListGroups");
        put(
                rows,
                Audience.READERS_AND_OPERATORS_OF_THE_STREAM,
                "ConsumerGroups",
                "CreateGroup GetGroup ListParkedStreams AwaitGroup ChangeGroupAccess");
        put(
                rows,
                Audience.UNLIMITED_OPERATORS,
                "ConsumerGroups",
                "PauseGroup ResumeGroup ResetGroup DeleteGroup RetryParkedStreams SkipParkedEvents");
        put(rows, Audience.ANY_ROLE, "Retention", "ListRetentionRules");
        put(
                rows,
                Audience.TRIMMERS_OF_THE_STREAM,
                "Retention",
                "SetRetentionRule RemoveRetentionRule ResumeRetention");
        put(rows, Audience.WRITERS_OF_THE_STREAM, "Retention", "SetStreamMetadata");
        put(rows, Audience.READERS_AND_OPERATORS_OF_THE_STREAM, "Timers", "ListTimers");
        put(rows, Audience.UNLIMITED_OPERATORS, "Timers", "CancelTimer FireTimer ResumeTimers");
        put(rows, Audience.ERASERS_OF_THE_STREAM, "Erasure", "Erase");
        put(rows, Audience.ERASERS_AND_OPERATORS, "Erasure", "GetErasureReceipt");
        put(rows, Audience.ADMINS, "Users", "AddUser ListUsers RemoveUser RotateToken");
        return rows;
    }

    private static void put(
            Map<String, Audience> rows, Audience audience, String service, String methods) {
        Stream.of(methods.split(" ")).forEach(method -> rows.put(service + "/" + method, audience));
    }

    /// {@return a request about a stream of others; empty for a method that names no stream}
    private static ByteString request(String method) {
        AppendRequest append = append(event(FOREIGN, "Happened", "{}"));
        Message request =
                switch (method) {
                    case "EventStore/Append" -> append;
                    case "EventStore/AppendInOrder" ->
                            AppendInOrderRequest.newBuilder().addAppends(append).build();
                    case "EventStore/AppendAcross" ->
                            AppendAcrossRequest.newBuilder()
                                    .addParts(append)
                                    .addParts(append(event(OWN + 1, "Happened", "{}")))
                                    .build();
                    case "EventStore/ReadStream" ->
                            ReadStreamRequest.newBuilder().setStream(FOREIGN).build();
                    case "EventStore/GetBounds" ->
                            GetBoundsRequest.newBuilder()
                                    .setPartitionKey(FOREIGN)
                                    .setStream(FOREIGN)
                                    .build();
                    case "EventStore/Subscribe" -> subscription(FOREIGN);
                    case "Admin/SkipEvent" ->
                            SkipEventRequest.newBuilder()
                                    .setPartition(foreign.partition())
                                    .setSequence(foreign.sequence())
                                    .setReason("test")
                                    .build();
                    case "Retention/SetRetentionRule" ->
                            SetRetentionRuleRequest.newBuilder()
                                    .setRule(RetentionRule.newBuilder().setPrefix(FOREIGN))
                                    .setDryRun(true)
                                    .build();
                    case "Retention/SetStreamMetadata" ->
                            SetStreamMetadataRequest.newBuilder()
                                    .setAppend(append(event("$$" + FOREIGN, "$metadata", "{}")))
                                    .build();
                    case "Timers/ListTimers" ->
                            ListTimersRequest.newBuilder().setStream(FOREIGN).build();
                    case "Timers/CancelTimer", "Timers/FireTimer" ->
                            TimerRequest.newBuilder().setStream(FOREIGN).setName("t").build();
                    case "Erasure/Erase" ->
                            EraseRequest.newBuilder().setStream(FOREIGN).setDryRun(true).build();
                    case "ConsumerGroups/Consume" ->
                            ConsumeRequest.newBuilder()
                                    .setJoin(ConsumeRequest.Join.newBuilder().setGroup(GROUP))
                                    .build();
                    case "ConsumerGroups/AwaitGroup" ->
                            AwaitGroupRequest.newBuilder().setGroup(GROUP).build();
                    case "ConsumerGroups/DeleteGroup" ->
                            DeleteGroupRequest.newBuilder().setGroup(GROUP).setDryRun(true).build();
                    case "ConsumerGroups/RetryParkedStreams", "ConsumerGroups/SkipParkedEvents" ->
                            RetryParkedStreamsRequest.newBuilder()
                                    .setGroup(GROUP)
                                    .setSelection(ParkedSelection.newBuilder().setAll(true))
                                    .build();
                    // The name is the first field of all these requests.
                    case "ConsumerGroups/CreateGroup",
                            "ConsumerGroups/ChangeGroupAccess",
                            "ConsumerGroups/AdvanceGroup",
                            "ConsumerGroups/GetGroup",
                            "ConsumerGroups/ListParkedStreams",
                            "ConsumerGroups/PauseGroup",
                            "ConsumerGroups/ResumeGroup",
                            "ConsumerGroups/ResetGroup" ->
                            GetGroupRequest.newBuilder().setGroup(GROUP).build();
                    default -> Empty.getDefaultInstance();
                };
        return request.toByteString();
    }

    private static SubscribeRequest subscription(String stream) {
        return SubscribeRequest.newBuilder()
                .setStream(SubscribeRequest.StreamSource.newBuilder().setStream(stream))
                .build();
    }

    @Test
    void eachMethodAdmitsItsCallersAndNoOthers() throws Exception {
        List<String> wrong = new ArrayList<>();
        SortedSet<String> unseen = new TreeSet<>(methods().keySet());
        for (String method : methodsOfTheNode()) {
            String row = method.substring(method.lastIndexOf('.') + 1);
            assertThat(methods()).as("add a row for the method").containsKey(row);
            compare(
                    method,
                    Objects.requireNonNull(methods().get(row)),
                    caller -> isAdmitted(caller, method, request(row)),
                    wrong);
            unseen.remove(row);
        }
        assertThat(wrong).isEmpty();
        assertThat(unseen).as("rows without a method").isEmpty();
    }

    /// The node lists these methods in its features, not by reflection.
    @Test
    void eachMethodOfKurrentDbAdmitsItsCallersAndNoOthers() {
        SortedMap<String, Audience> rows = new TreeMap<>();
        put(rows, Audience.EVERYBODY, "serverfeatures", "getsupportedmethods");
        put(rows, Audience.EVERYBODY, "gossip", "read");
        put(rows, Audience.READERS_OF_THE_STREAM, "streams", "read");
        put(rows, Audience.WRITERS_OF_THE_STREAM, "streams", "append batchappend");
        put(rows, Audience.WRITERS_OF_THE_STREAM, "streamsservice", "appendsession");
        put(rows, Audience.TRIMMERS_OF_THE_STREAM, "streams", "delete tombstone");
        String subscriptions = "persistentsubscriptions";
        put(rows, Audience.ALL_USERS, subscriptions, "restartsubsystem");
        put(rows, Audience.ANY_ROLE, subscriptions, "list");
        put(
                rows,
                Audience.READERS_AND_OPERATORS_OF_THE_STREAM,
                subscriptions,
                "create update getinfo");
        put(rows, Audience.READERS_OF_THE_STREAM, subscriptions, "read");
        put(rows, Audience.UNLIMITED_OPERATORS, subscriptions, "delete replayparked");
        assertThat(KurrentDbCalls.methods(node.channel()))
                .containsExactlyInAnyOrderElementsOf(rows.keySet());

        List<String> wrong = new ArrayList<>();
        rows.forEach((method, audience) ->
                compare(
                        method,
                        audience,
                        caller -> {
                            String stream = "foreign-" + name(caller) + "-" + method;
                            if (method.startsWith(subscriptions) && !method.endsWith("/create")) {
                                KurrentDbCalls.call(
                                        channel(admin), subscriptions + "/create", stream);
                            }
                            Status.Code code = KurrentDbCalls.call(channel(caller), method, stream);
                            if (code == Status.Code.UNIMPLEMENTED) {
                                return method.endsWith("/restartsubsystem");
                            }
                            assertThat(code)
                                    .as("%s by %s", method, caller)
                                    .isIn(
                                            Status.Code.OK,
                                            Status.Code.UNAUTHENTICATED,
                                            Status.Code.PERMISSION_DENIED);
                            return code == Status.Code.OK;
                        },
                        wrong));
        assertThat(wrong).isEmpty();
    }

    @Test
    void metadataOfKurrentDbThatTruncatesIsWrittenOnlyByTrimmers() {
        String stream = "foreign-truncated";
        Channel writer = channel(add("writer", false));
        KurrentDbCalls.append(writer, stream, "Happened", "{}");

        assertThat(KurrentDbCalls.append(writer, "$$" + stream, "$metadata", "{\"$tb\":1}"))
                .isEqualTo(Status.Code.PERMISSION_DENIED);
        try (RidgelineClient client = client(admin)) {
            assertThat(client.read(Source.stream("$$" + stream)).linearizable().stream()).isEmpty();
        }
        assertThat(
                        KurrentDbCalls.append(
                                channel(add("trimmer", false)),
                                "$$" + stream,
                                "$metadata",
                                "{\"$tb\":1}"))
                .isEqualTo(Status.Code.OK);
    }

    @Test
    void aWriterCanLoosenTheLimitsOfAStreamButNotTightenThem() {
        try (RidgelineClient writer = client(add("writer", false));
                RidgelineClient trimmer = client(add("trimmer", false))) {
            BiConsumer<RidgelineClient, Integer> limit =
                    (client, count) ->
                            client.retention()
                                    .setMetadata(
                                            "foreign-limited",
                                            "",
                                            "{\"$maxCount\":" + count + "}",
                                            Expect.any());
            assertThatThrownBy(() -> limit.accept(writer, 5))
                    .isInstanceOf(AccessDeniedException.class);
            limit.accept(trimmer, 5);
            limit.accept(writer, 9);
            assertThatThrownBy(() -> limit.accept(writer, 5))
                    .isInstanceOf(AccessDeniedException.class);
        }
    }

    @Test
    void aLimitedEraserErasesOnlyItsOwnStreamsByName() {
        try (RidgelineClient client = client(add("eraser", true))) {
            assertThatThrownBy(() -> client.erasures().erase(Erase.stream(OWN + "nothing")))
                    .hasMessageContaining("has never had events");
            for (Erase wide :
                    List.of(
                            Erase.key(OWN + 1),
                            Erase.tag("k", "v").underKey(OWN + 1),
                            Erase.event(foreign.id()))) {
                assertThatThrownBy(() -> client.erasures().erase(wide))
                        .isInstanceOf(AccessDeniedException.class)
                        .hasMessageContaining("only by stream");
            }
        }
    }

    private static void compare(
            String what, Audience audience, Predicate<Caller> isAdmitted, List<String> wrong) {
        for (Caller caller : CALLERS) {
            if (isAdmitted.test(caller) != audience.admits(caller)) {
                wrong.add(what + (audience.admits(caller) ? " denies " : " admits ") + caller);
            }
        }
    }

    private static SortedSet<String> methodsOfTheNode() throws IOException {
        SortedSet<String> methods = new TreeSet<>();
        for (ServiceResponse service :
                reflect(ServerReflectionRequest.newBuilder().setListServices(""))
                        .getListServicesResponse()
                        .getServiceList()) {
            for (ByteString bytes :
                    reflect(
                                    ServerReflectionRequest.newBuilder()
                                            .setFileContainingSymbol(service.getName()))
                            .getFileDescriptorResponse()
                            .getFileDescriptorProtoList()) {
                FileDescriptorProto file = FileDescriptorProto.parseFrom(bytes);
                file.getServiceList()
                        .forEach(each ->
                                each.getMethodList()
                                        .forEach(method ->
                                                methods.add(
                                                        file.getPackage()
                                                                + "."
                                                                + each.getName()
                                                                + "/"
                                                                + method.getName())));
            }
        }
        methods.add(ServerReflectionGrpc.getServerReflectionInfoMethod().getFullMethodName());
        return methods;
    }

    private static ServerReflectionResponse reflect(ServerReflectionRequest.Builder request) {
        return ClientCalls.blockingUnaryCall(
                channel(admin),
                ServerReflectionGrpc.getServerReflectionInfoMethod(),
                CallOptions.DEFAULT,
                request.build());
    }

    /// {@return whether a call gets an answer, or fails for another reason than access}
    private static boolean isAdmitted(Caller caller, String name, ByteString request) {
        MethodDescriptor.Marshaller<ByteString> raw =
                new MethodDescriptor.Marshaller<>() {
                    @Override
                    public InputStream stream(ByteString value) {
                        return value.newInput();
                    }

                    @Override
                    public ByteString parse(InputStream stream) {
                        return ByteString.EMPTY;
                    }
                };
        ClientCall<ByteString, ByteString> call =
                channel(caller)
                        .newCall(
                                MethodDescriptor.newBuilder(raw, raw)
                                        .setFullMethodName(name)
                                        .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
                                        .build(),
                                CallOptions.DEFAULT.withDeadlineAfter(1, TimeUnit.MINUTES));
        CompletableFuture<Status> result = new CompletableFuture<>();
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(ByteString message) {
                        result.complete(Status.OK);
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        result.complete(status);
                    }
                },
                new Metadata());
        call.request(1);
        call.sendMessage(request);
        // A member that leaves at once would get no answer to its request to join.
        if (!name.endsWith("/Consume")) {
            call.halfClose();
        }
        Status.Code code = result.join().getCode();
        call.cancel("done", null);
        assertThat(code)
                .as("%s by %s", name, caller)
                .isNotIn(
                        Status.Code.DEADLINE_EXCEEDED,
                        Status.Code.UNIMPLEMENTED,
                        Status.Code.INTERNAL);
        return code != Status.Code.UNAUTHENTICATED && code != Status.Code.PERMISSION_DENIED;
    }

    @Test
    void eachRouteAdmitsItsCallersAndNoOthers() throws IOException {
        SortedMap<String, Audience> rows = new TreeMap<>();
        put(rows, Audience.EVERYBODY, "GET /q/health", "live ready group/traffic");
        put(rows, Audience.EVERYBODY, "GET /console", "index.html");
        put(
                rows,
                Audience.ALL_USERS,
                "GET /q",
                "health health/started health/well health/group health-ui metrics unknown");
        put(rows, Audience.ALL_USERS, "POST /console/api", "session status");
        put(
                rows,
                Audience.OPERATORS,
                "POST /console/api",
                "nodes subscribers audit streams operation");
        put(rows, Audience.READERS, "POST /console/api", "effects recent");
        put(
                rows,
                Audience.ANY_ROLE,
                "POST /console/api",
                "groups processes process instance schemas schema");
        put(rows, Audience.ERASERS_OF_THE_STREAM, "POST /console/api", "erase");
        put(rows, Audience.ERASERS_AND_OPERATORS, "POST /console/api", "receipt");
        put(
                rows,
                Audience.READERS_AND_OPERATORS_OF_THE_STREAM,
                "POST /console/api",
                "group create-group timers");
        put(
                rows,
                Audience.READERS_OF_THE_STREAM,
                "POST /console/api",
                "events event causes progress search stream tail");
        put(rows, Audience.WRITERS_OF_THE_STREAM, "POST /console/api", "append");
        String console =
                Files.readString(
                        TestEnvironment.root()
                                .resolve(
                                        "fronts/console/src/main/java/io/ridgeline/console/ConsoleApi.java"));
        assertThat(
                        Pattern.compile("case \"([\\w-]+)\" ->")
                                .matcher(console)
                                .results()
                                .map(name -> "POST /console/api/" + name.group(1)))
                .as("add a row for each request of the console")
                .isNotEmpty()
                .isSubsetOf(rows.keySet());

        List<String> wrong = new ArrayList<>();
        try (HttpClient http =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            rows.forEach((route, audience) ->
                    compare(route, audience, caller -> isAdmitted(http, caller, route), wrong));
        }
        assertThat(wrong).isEmpty();
    }

    private static boolean isAdmitted(HttpClient http, Caller caller, String route) {
        String[] words = route.split(" ", -1);
        String fields =
                switch (words[1]) {
                    case "/console/api/append" ->
                            "'stream': 'foreign-console', 'type': 'T', 'data': '{}', 'id': '%s'"
                                    .formatted(UUID.randomUUID());
                    case "/console/api/create-group" ->
                            "'stream': 'foreign-console', 'group': 'foreign-console', 'mode': 'shared', 'from': 'start'";
                    case "/console/api/effects" ->
                            "'ids': '%s', 'after': '0'".formatted(foreign.id());
                    case "/console/api/search" -> "'stream': '%s', 'text': 'x'".formatted(FOREIGN);
                    case "/console/api/process", "/console/api/instance" ->
                            "'process': 'absent', 'key': '7'";
                    case "/console/api/schema" -> "'type': 'T'";
                    default ->
                            "'by': 'stream', 'stream': '%s', 'version': '0', 'partition': '0', 'sequence': '0', 'group': '%s'"
                                    .formatted(FOREIGN, GROUP);
                };
        String body = "{" + fields.replace('\'', '"') + "}";
        HttpRequest.Builder request =
                HttpRequest.newBuilder(
                                URI.create("http://127.0.0.1:" + node.managementPort() + words[1]))
                        .method(
                                words[0],
                                words[0].equals("GET")
                                        ? BodyPublishers.noBody()
                                        : BodyPublishers.ofString(body))
                        .header("X-Ridgeline-Console", "true");
        if (!caller.token().isEmpty()) {
            request.header("Authorization", "Bearer " + caller.token());
        }
        // The console frees the place of a live tail a moment after its reader has left.
        String answer =
                Awaitility.await()
                        .atMost(Duration.ofMinutes(1))
                        .pollDelay(Duration.ZERO)
                        .pollInSameThread()
                        .until(
                                () -> answer(http, request.build()),
                                text -> !text.contains("OVERLOADED"));
        assertThat(answer).as("%s by %s", route, caller).doesNotStartWith("5");
        return !answer.startsWith("401")
                && !answer.startsWith("403")
                && !answer.contains("\"error\":\"PERMISSION_DENIED\"");
    }

    /// {@return the status and the first line} A live tail reports errors after its headers.
    private static String answer(HttpClient http, HttpRequest request) {
        HttpResponse<Stream<String>> response =
                http.sendAsync(request, BodyHandlers.ofLines()).join();
        try (Stream<String> lines = response.body()) {
            return response.statusCode()
                    + " "
                    + lines.dropWhile(line -> line.contains("\"live\":false"))
                            .findFirst()
                            .orElse("");
        }
    }

    /// `OpenApiTest` shows that the document has all operations.
    @Test
    void eachOperationOfTheHttpApiAdmitsItsCallersAndNoOthers() {
        SortedMap<String, Audience> rows = new TreeMap<>();
        put(rows, Audience.ALL_USERS, "", "getOpenApi fetchBatch acknowledgeBatch leaveGroup");
        put(rows, Audience.OPERATORS, "", "listStreams");
        put(rows, Audience.READERS, "", "readKey readAll getEvent");
        put(
                rows,
                Audience.READERS_OF_THE_STREAM,
                "",
                "readStream getStreamVersion getStreamMetadata joinGroup");
        put(
                rows,
                Audience.WRITERS_OF_THE_STREAM,
                "",
                "appendToStream appendEvents appendTransaction putStreamMetadata setTimer cancelTimer");
        put(rows, Audience.TRIMMERS_OF_THE_STREAM, "", "trimStream");
        put(rows, Audience.ERASERS_OF_THE_STREAM, "", "erase");
        put(rows, Audience.ERASERS_AND_OPERATORS, "", "getErasureReceipt");
        put(rows, Audience.READERS_AND_OPERATORS_OF_THE_STREAM, "", "createGroup listTimers");
        String event = "{'stream':'foreign-http','type':'Happened'}";
        Map<String, String> bodies =
                Map.of(
                        "appendToStream",
                        event,
                        "appendEvents",
                        event,
                        "appendTransaction",
                        "{'events':[" + event + "]}",
                        "putStreamMetadata",
                        "{}",
                        "setTimer",
                        "{'type':'Happened','delaySeconds':86400}",
                        "createGroup",
                        "{'stream':'foreign-http'}",
                        "joinGroup",
                        "{'timeoutSeconds':1}",
                        "erase",
                        "{'stream':'foreign-http','dryRun':true}",
                        "acknowledgeBatch",
                        "{'batch':'1'}");
        Http http = new Http(node.managementPort());
        Http.json(
                as(admin, http.with("{'stream':'foreign-http'}")).put("/groups/foreign-http"), 200);
        List<String> wrong = new ArrayList<>();
        Http.json(as(admin, http.given()).get("/openapi.json"), 200)
                .get("paths")
                .properties()
                .forEach(path ->
                        path.getValue()
                                .properties()
                                .forEach(operation -> {
                                    if (operation.getValue().isObject()) {
                                        String name =
                                                operation.getValue().get("operationId").asText();
                                        String url =
                                                path.getKey()
                                                        .substring("/v1".length())
                                                        .replace("{id}", foreign.id().toString())
                                                        .replaceAll("\\{\\w+}", "foreign-http");
                                        compare(
                                                name,
                                                Objects.requireNonNull(
                                                        rows.remove("/" + name),
                                                        "add a row for " + name),
                                                caller -> {
                                                    int status =
                                                            as(
                                                                            caller,
                                                                            http.with(
                                                                                    bodies
                                                                                            .getOrDefault(
                                                                                                    name,
                                                                                                    "")))
                                                                    .request(
                                                                            operation.getKey(), url)
                                                                    .statusCode();
                                                    assertThat(status)
                                                            .as("%s by %s", name, caller)
                                                            .isIn(
                                                                    200, 201, 204, 401, 403, 404,
                                                                    409);
                                                    return status != 401 && status != 403;
                                                },
                                                wrong);
                                    }
                                }));
        assertThat(wrong).isEmpty();
        assertThat(rows).isEmpty();
    }

    private static RequestSpecification as(Caller caller, RequestSpecification request) {
        return caller.token().isEmpty()
                ? request
                : request.header("Authorization", "Bearer " + caller.token());
    }

    @Test
    void overHttpMembersPagesAndSubscriptionsDependOnTheirLogin() throws IOException {
        Http http = new Http(node.managementPort());
        Caller reader = add("reader", false);
        String member =
                "/groups/others/members/"
                        + Http.json(as(reader, http.given()).post("/groups/others/members"), 201)
                                .get("member")
                                .asText();
        Http.problem(as(admin, http.given()).delete(member), 409, "ASSIGNMENT_LOST");
        as(reader, http.given()).delete(member).then().statusCode(204);
        assertThat(
                        Http.types(
                                Http.json(
                                        as(add("reader", true), http.given())
                                                .get("/events?prefix=foreign"),
                                        200)))
                .isEmpty();

        String page = "https://other.test";
        http.given()
                .headers("Origin", page, "Access-Control-Request-Method", "POST")
                .options("/events")
                .then()
                .statusCode(204);
        http.given().header("Origin", page).get("/events").then().statusCode(403);
        as(reader, http.given())
                .headers("Origin", page, "Host", "any.test")
                .get("/events")
                .then()
                .statusCode(200)
                .header("Access-Control-Allow-Origin", page);

        try (Socket socket =
                        http.open(
                                "GET",
                                "/events?from=end",
                                "Accept: text/event-stream",
                                "Authorization: Bearer " + reader.token());
                RidgelineClient client = client(admin)) {
            Http.linesUntil(socket, "caught-up");
            Admin.of(client).users().remove(name(reader));
            assertThat(Http.linesUntil(socket, "the login of this call has ended"))
                    .contains("event: problem");
        }
    }

    @Test
    void aLimitedOperatorSkipsEventsOfItsOwnStreams() {
        try (RidgelineClient client = client(add("operator,writer", true))) {
            client.append(OWN + "poison").event("Happened", "{}").send();
            Admin.of(client)
                    .skip(
                            client.read(Source.stream(OWN + "poison")).stream().toList().getFirst(),
                            "test");

            assertThat(client.read(Source.stream(OWN + "poison")).stream())
                    .allMatch(RecordedEvent::isSkipped);
            assertThatThrownBy(() -> Admin.of(client).skip(foreign, "test"))
                    .hasMessageContaining("is limited to some streams")
                    .message()
                    .doesNotContain(FOREIGN);
        }
    }

    @Test
    void metadataHasTheRightsOfItsStreamAndATombstoneThoseOfATrim() {
        try (RidgelineClient all = client(admin);
                RidgelineClient client = client(add("writer", true))) {
            all.append("$$" + FOREIGN).event("$metadata", "{}").send();
            client.append("$$" + OWN + "1").event("$metadata", "{}").send();

            assertThat(client.read(Source.all()).linearizable().type("$metadata").stream())
                    .map(RecordedEvent::stream)
                    .containsExactly("$$" + OWN + "1");
            assertThatThrownBy(() -> client.read(Source.stream("$$" + FOREIGN)).first())
                    .isInstanceOf(AccessDeniedException.class);
            assertThatThrownBy(client.append("$$" + FOREIGN).event("$metadata", "{}")::send)
                    .isInstanceOf(AccessDeniedException.class);
            assertThatThrownBy(client.trim(OWN + "1").tombstone()::send)
                    .isInstanceOf(AccessDeniedException.class);
        }
    }

    @Test
    void aUserNameAndItsTokenWorkAsBasicAuthenticationOnlyForGrpc() throws Exception {
        assertThat(basicLogin("root:" + admin.token())).isEqualTo(Status.Code.OK);
        for (String wrong :
                List.of("other:" + admin.token(), "root:changeit", "root:", admin.token())) {
            assertThat(basicLogin(wrong)).isEqualTo(Status.Code.UNAUTHENTICATED);
        }
        RestAssured.given()
                .port(node.managementPort())
                .header("Authorization", basic("root:" + admin.token()))
                .get("/q/metrics")
                .then()
                .statusCode(401);
    }

    private static String basic(String login) {
        return "Basic "
                + Base64.getEncoder().encodeToString(login.getBytes(StandardCharsets.UTF_8));
    }

    private static Status.Code basicLogin(String login) {
        Metadata headers = new Metadata();
        headers.put(
                Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), basic(login));
        try {
            EventStoreGrpc.newBlockingStub(node.channel())
                    .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
                    .getRouting(GetRoutingRequest.getDefaultInstance());
            return Status.Code.OK;
        } catch (StatusRuntimeException e) {
            return e.getStatus().getCode();
        }
    }

    @Test
    void aLimitedUserHasOnlyTheGroupsOfItsOwnStreams() {
        Caller limited = add("operator,writer", true);
        try (RidgelineClient client = client(limited)) {
            assertThatThrownBy(() -> client.group("everything").create())
                    .isInstanceOf(AccessDeniedException.class);
            assertThatThrownBy(() ->
                            client.group("wider")
                                    .streamPrefix(OWN)
                                    .streamPrefix("o")
                                    .start(_ -> {}))
                    .isInstanceOf(AccessDeniedException.class);
            Position write =
                    client.append(OWN + "grouped").event("Happened", "{}").send().position();
            try (GroupMember _ = client.group("own").streamPrefix(OWN + "g").start(_ -> {})) {
                client.group("own").await(write, Duration.ofMinutes(1));
            }
            assertThat(client.groups().list()).map(GroupStatus::name).containsExactly("own");
            client.groups().pause("own");
            assertThatThrownBy(() -> client.groups().delete(GROUP, false))
                    .isInstanceOf(AccessDeniedException.class)
                    .message()
                    .doesNotContain(FOREIGN);

            Awaitility.await()
                    .atMost(Duration.ofMinutes(1))
                    .untilAsserted(() ->
                            assertThat(
                                            Admin.of(client)
                                                    .monitoring()
                                                    .auditRecords(
                                                            ListAuditRecordsRequest.newBuilder()
                                                                    .setUser(name(limited))
                                                                    .build())
                                                    .byNode()
                                                    .get("n1"))
                                    .map(record -> record.getOperation() + " " + record.getResult())
                                    .contains("PauseGroup OK", "DeleteGroup PERMISSION_DENIED"));
        }
    }

    @Test
    void aLimitedWriterWritesOnlyUnderItsOwnKeysAndSharedOnes() {
        try (RidgelineClient client = client(add("writer", true))) {
            EventData tagged = EventData.json("Claimed", "{}").withTag("email", "ann@example.org");
            assertThatThrownBy(() ->
                            client.append(OWN + "x").partitionKey("users").event(tagged).send())
                    .isInstanceOf(AccessDeniedException.class)
                    .hasMessageContaining("ridgeline.auth.shared-keys");

            assertThatThrownBy(
                            client.append(OWN + "x").partitionKey("users").event("Claimed", "{}")
                                    ::send)
                    .isInstanceOf(AccessDeniedException.class);
            for (String key : List.of(OWN + "key", "own", "cart-7")) {
                client.append(OWN + "x")
                        .partitionKey(key)
                        .event(EventData.json("Claimed", "{}").withTag("a", "b"))
                        .send();
            }
        }
    }

    @Test
    void anOpenCallOfARemovedUserEndsWithTheReason() {
        Caller reader = add("reader", false);
        var frames =
                EventStoreGrpc.newBlockingStub(channel(reader))
                        .withDeadlineAfter(1, TimeUnit.MINUTES)
                        .subscribe(subscription("silent"));
        frames.next();

        try (RidgelineClient client = client(admin)) {
            Admin.of(client).users().remove(name(reader));
        }

        assertThatThrownBy(() -> frames.forEachRemaining(_ -> {}))
                .hasMessageContainingAll(
                        "UNAVAILABLE", "the login of this call has ended (no user has this token)");
    }

    @Test
    void eachShortReadHasTheCurrentRightsOfItsOwnToken() {
        Caller limited = add("reader", true);
        Caller reader = add("reader", false);
        String[] token = {limited.token()};
        try (RidgelineClient client =
                        RidgelineClient.builder()
                                .servers("127.0.0.1:" + node.port())
                                .token(() -> token[0])
                                .build();
                RidgelineClient root = client(admin)) {
            assertThatThrownBy(() -> client.read(Source.stream(FOREIGN)).first())
                    .isInstanceOf(AccessDeniedException.class);
            assertThatThrownBy(() -> client.range(FOREIGN, ""))
                    .isInstanceOf(AccessDeniedException.class);
            assertThat(client.read(Source.key(FOREIGN)).first()).isEmpty();
            assertThat(client.get(foreign.id())).isEmpty();

            token[0] = reader.token();
            assertThat(client.read(Source.stream(FOREIGN)).first()).isPresent();

            Admin.of(root).users().remove(name(reader));
            assertThatThrownBy(() -> client.read(Source.stream(FOREIGN)).first())
                    .isInstanceOf(AccessDeniedException.class);
        }
    }

    @Test
    void aReplacedTokenFileIsReadAgain() throws IOException {
        Caller reader = add("reader", false);
        Path file = Files.writeString(FOLDER.resolve("token"), reader.token());
        try (RidgelineClient client = client(admin);
                Command.Running subscriber =
                        new Cli(FOLDER, node.port())
                                .command(
                                        "subscribe",
                                        "--stream",
                                        "news",
                                        "--from",
                                        "start",
                                        "--count",
                                        "2",
                                        "--token-file",
                                        file.toString())
                                .start()) {
            client.append("news").event("Before", "{}").send();
            Awaitility.await()
                    .atMost(Duration.ofMinutes(1))
                    .until(() -> subscriber.out().contains("Before"));

            String next = Users.newToken();
            Admin.of(client).users().rotate(name(reader), next, Duration.ofHours(1));
            Files.writeString(file, next + "\n");
            // Ends the first token, and keeps the second.
            Admin.of(client).users().rotate(name(reader), Users.newToken(), Duration.ofHours(1));
            Awaitility.await("the end of the first call")
                    .atMost(Duration.ofMinutes(1))
                    .until(() ->
                            node.log().contains("ended the open calls of user " + name(reader)));
            client.append("news").event("After", "{}").send();

            Outcome outcome = subscriber.await(Duration.ofMinutes(1));
            assertThat(outcome.exit()).as("%s", outcome).isZero();
            assertThat(outcome.out()).contains("After");
        }
    }
}
