package io.ridgeline.it.access;

import static io.ridgeline.it.events.Requests.append;
import static io.ridgeline.it.events.Requests.event;
import static io.ridgeline.it.events.Requests.exactly;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.restassured.RestAssured;
import io.restassured.config.RestAssuredConfig;
import io.restassured.config.SSLConfig;
import io.restassured.specification.RequestSpecification;
import io.ridgeline.admin.Admin;
import io.ridgeline.api.v1.AdminGrpc;
import io.ridgeline.api.v1.AdminGrpc.AdminBlockingStub;
import io.ridgeline.api.v1.AppendRequest;
import io.ridgeline.api.v1.AuditRecord;
import io.ridgeline.api.v1.BeginRestoreRequest;
import io.ridgeline.api.v1.EventStoreGrpc;
import io.ridgeline.api.v1.EventStoreGrpc.EventStoreBlockingStub;
import io.ridgeline.api.v1.ExportReplicaRequest;
import io.ridgeline.api.v1.FinishRestoreRequest;
import io.ridgeline.api.v1.FinishUpgradeRequest;
import io.ridgeline.api.v1.GetBackupPointRequest;
import io.ridgeline.api.v1.GetEventRequest;
import io.ridgeline.api.v1.GetRoutingRequest;
import io.ridgeline.api.v1.GetStatusRequest;
import io.ridgeline.api.v1.ListAuditRecordsRequest;
import io.ridgeline.api.v1.NewEvent;
import io.ridgeline.api.v1.ReadAllRequest;
import io.ridgeline.api.v1.ReadPartitionRequest;
import io.ridgeline.api.v1.ReadResponse;
import io.ridgeline.api.v1.ReadStreamRequest;
import io.ridgeline.api.v1.ReadTransactionsRequest;
import io.ridgeline.api.v1.RecordedEvent;
import io.ridgeline.api.v1.RestoreTransactionsRequest;
import io.ridgeline.api.v1.SchemaRegistryGrpc;
import io.ridgeline.api.v1.SkipEventRequest;
import io.ridgeline.api.v1.SubscribeFrame;
import io.ridgeline.api.v1.SubscribeRequest;
import io.ridgeline.api.v1.TransferPartitionRequest;
import io.ridgeline.client.AccessDeniedException;
import io.ridgeline.client.ErrorCode;
import io.ridgeline.client.EventData;
import io.ridgeline.client.Position;
import io.ridgeline.client.Query;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.RidgelineException;
import io.ridgeline.client.SchemaDefinition;
import io.ridgeline.client.Source;
import io.ridgeline.client.Subscription;
import io.ridgeline.it.events.GrpcError;
import io.ridgeline.it.process.Certificates;
import io.ridgeline.it.process.Cli;
import io.ridgeline.it.process.CodeBlock;
import io.ridgeline.it.process.Command;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.Outcome;
import io.ridgeline.it.process.TestEnvironment;
import io.ridgeline.spi.tck.FreePorts;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.NoSuchAlgorithmException;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Encryption, logins and rights, on a node that uses all of them.
@Tag("ci")
class AccessIT {
    private static final String CLIENT = "backup";
    private static final String ISSUER = "https://login.example.org";
    private static final KeyPair PROVIDER = keyPair();

    private static final Path FOLDER = TestEnvironment.folder(AccessIT.class, "secure");
    private static final Path USERS = FOLDER.resolve("users.properties");
    private static final List<ManagedChannel> CHANNELS = new ArrayList<>();
    private static Certificates certificates;
    private static Node node;
    private static String admin;

    @BeforeAll
    static void start() throws IOException {
        certificates = new Certificates(Files.createDirectories(FOLDER.resolve("tls")), CLIENT);
        admin = addUser("root", "--role", "admin");
        Files.writeString(
                USERS,
                Files.readString(USERS) + "backup.roles=reader\nbackup.certificate=CN=" + CLIENT);
        Path keys = FOLDER.resolve("provider.pem");
        Files.writeString(
                keys,
                "-----BEGIN PUBLIC KEY-----\n"
                        + Base64.getMimeEncoder().encodeToString(PROVIDER.getPublic().getEncoded())
                        + "\n-----END PUBLIC KEY-----\n");
        node =
                certificates
                        .configure(Node.on(FOLDER.resolve("data")))
                        .with("ridgeline.auth.users", USERS.toString())
                        .with("ridgeline.auth.jwt.keys", keys.toString())
                        .with("ridgeline.auth.jwt.issuer", ISSUER)
                        .with("ridgeline.schema.validation", "enforce")
                        .start();
    }

    @AfterAll
    static void stop() {
        CHANNELS.forEach(ManagedChannel::shutdownNow);
        node.close();
    }

    private static KeyPair keyPair() {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
            generator.initialize(2_048);
            return generator.generateKeyPair();
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError(e);
        }
    }

    private static String addUser(String name, String... options) {
        return Cli.addUser(FOLDER, USERS, name, options);
    }

    /// {@return an encrypted connection that sends a token with each call}
    private static Channel channel(String token) {
        try {
            ManagedChannel channel =
                    NettyChannelBuilder.forAddress("localhost", node.port())
                            .sslContext(
                                    GrpcSslContexts.forClient()
                                            .trustManager(certificates.authority().toFile())
                                            .build())
                            .build();
            CHANNELS.add(channel);
            Metadata headers = new Metadata();
            if (!token.isEmpty()) {
                headers.put(
                        Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER),
                        "Bearer " + token);
            }
            return ClientInterceptors.intercept(
                    channel, MetadataUtils.newAttachHeadersInterceptor(headers));
        } catch (SSLException e) {
            throw new AssertionError(e);
        }
    }

    /// {@return a stub for a user, as soon as the node knows it}
    private static EventStoreBlockingStub events(String token) {
        return EventStoreGrpc.newBlockingStub(knownChannel(token))
                .withDeadlineAfter(60, TimeUnit.SECONDS);
    }

    /// {@return a stub for an operator, as soon as the node knows it}
    private static AdminBlockingStub admin(String token) {
        return AdminGrpc.newBlockingStub(knownChannel(token))
                .withDeadlineAfter(60, TimeUnit.SECONDS);
    }

    private static Channel knownChannel(String token) {
        Channel channel = channel(token);
        Awaitility.await("the node to know the user")
                .ignoreExceptionsInstanceOf(StatusRuntimeException.class)
                .until(() ->
                        AdminGrpc.newBlockingStub(channel)
                                .getStatus(GetStatusRequest.getDefaultInstance())
                                .getReady());
        return channel;
    }

    private static RidgelineClient.Builder client() {
        return RidgelineClient.builder()
                .servers("localhost:" + node.port())
                .tls(certificates.authority())
                .failFast();
    }

    private static RequestSpecification management() {
        return RestAssured.given()
                .relaxedHTTPSValidation()
                .baseUri("https://localhost")
                .port(node.managementPort());
    }

    /// {@return a configuration for requests that verifies servers with a PEM certificate}
    private static RestAssuredConfig trusting(Path authority) throws Exception {
        KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
        store.load(null, null);
        try (InputStream in = Files.newInputStream(authority)) {
            store.setCertificateEntry(
                    "authority", CertificateFactory.getInstance("X.509").generateCertificate(in));
        }
        return RestAssuredConfig.config().sslConfig(SSLConfig.sslConfig().trustStore(store));
    }

    private interface Call {
        Object run();
    }

    private static void isDenied(Status.Code code, Call call) {
        assertThatThrownBy(call::run)
                .isInstanceOfSatisfying(
                        StatusRuntimeException.class,
                        failure -> {
                            assertThat(failure.getStatus().getCode()).isEqualTo(code);
                            assertThat(failure.getStatus().getDescription()).isNotBlank();
                        });
    }

    /// The methods come from the service descriptors, so that new ones are covered.
    @Test
    void noMethodWorksWithoutALogin() {
        List<String> tokens = List.of("", "wrong", "a.b.c");
        for (String token : tokens) {
            Channel channel = channel(token);
            Stream.of(
                            EventStoreGrpc.getServiceDescriptor(),
                            AdminGrpc.getServiceDescriptor(),
                            SchemaRegistryGrpc.getServiceDescriptor(),
                            ServerReflectionGrpc.getServiceDescriptor())
                    .flatMap(service -> service.getMethods().stream())
                    .forEach(method ->
                            isDenied(Status.Code.UNAUTHENTICATED, () -> call(channel, method)));
        }
    }

    @SuppressWarnings("unchecked")
    private static Object call(Channel channel, MethodDescriptor<?, ?> method) {
        MethodDescriptor<Object, Object> any = (MethodDescriptor<Object, Object>) method;
        Object empty = any.parseRequest(ByteString.EMPTY.newInput());
        return ClientCalls.blockingUnaryCall(
                channel,
                any.toBuilder().setType(MethodDescriptor.MethodType.UNARY).build(),
                CallOptions.DEFAULT.withDeadlineAfter(30, TimeUnit.SECONDS),
                empty);
    }

    @Test
    void orchestratorsNeedNoLogin() {
        HealthGrpc.HealthBlockingStub health = HealthGrpc.newBlockingStub(channel(""));
        Awaitility.await()
                .atMost(Duration.ofMinutes(1))
                .until(
                        () -> health.check(HealthCheckRequest.getDefaultInstance()).getStatus(),
                        ServingStatus.SERVING::equals);
        management().get("/q/health/live").then().statusCode(200);
        management().get("/q/health/ready").then().statusCode(200);
        management().get("/q/health/group/traffic").then().statusCode(200);
        for (String path :
                List.of(
                        "/q/health",
                        "/q/health/well",
                        "/q/metrics",
                        "/",
                        "/q/health/live/../well")) {
            management().urlEncodingEnabled(false).get(path).then().statusCode(401);
            management()
                    .header("Authorization", "Bearer " + admin)
                    .get("/q/metrics")
                    .then()
                    .statusCode(200);
        }
    }

    @Test
    void connectionsAreEncryptedAndServersVerified() {
        assertThatThrownBy(() -> node.admin().getStatus(GetStatusRequest.getDefaultInstance()))
                .isInstanceOf(StatusRuntimeException.class);
        try (RidgelineClient unknownAuthority =
                RidgelineClient.builder()
                        .servers("localhost:" + node.port())
                        .tls()
                        .token(admin)
                        .failFast()
                        .build()) {
            assertThatThrownBy(Admin.of(unknownAuthority)::status)
                    .isInstanceOf(RidgelineException.class)
                    .hasMessageContaining("certificate is not from an authority");
        }
    }

    @Test
    void rolesDecideWhatAUserMayCall() {
        AppendRequest append = append(event("roles", "Happened", "{}"));
        ReadStreamRequest read = ReadStreamRequest.newBuilder().setStream("roles").build();
        EventStoreBlockingStub reader = events(addUser("reader", "--role", "reader"));
        reader.readStream(read).forEachRemaining(_ -> {});
        isDenied(Status.Code.PERMISSION_DENIED, () -> reader.append(append));

        EventStoreBlockingStub writer = events(addUser("writer", "--role", "writer"));
        writer.append(append);
        assertThat(writer.readStream(read).hasNext()).isTrue();

        for (String role : List.of("operator", "")) {
            String[] options = role.isEmpty() ? new String[0] : new String[] {"--role", role};
            EventStoreBlockingStub other = events(addUser("other" + role, options));
            isDenied(Status.Code.PERMISSION_DENIED, () -> other.append(append));
            isDenied(Status.Code.PERMISSION_DENIED, () -> other.readStream(read).hasNext());
            other.getRouting(GetRoutingRequest.getDefaultInstance());
        }
    }

    @Test
    void onlyOperatorsMayChangePartitions() {
        TransferPartitionRequest transfer =
                TransferPartitionRequest.newBuilder().setNode("n1").build();
        SkipEventRequest skip = SkipEventRequest.newBuilder().setSequence(1_000_000).build();
        FinishUpgradeRequest finish = FinishUpgradeRequest.getDefaultInstance();
        for (String role : List.of("reader", "writer")) {
            AdminBlockingStub user = admin(addUser("no-operator-" + role, "--role", role));
            isDenied(Status.Code.PERMISSION_DENIED, () -> user.transferPartition(transfer));
            isDenied(Status.Code.PERMISSION_DENIED, () -> user.skipEvent(skip));
            isDenied(Status.Code.PERMISSION_DENIED, () -> user.finishUpgrade(finish));
        }
        AdminBlockingStub operator = admin(addUser("operator", "--role", "operator"));
        operator.transferPartition(transfer);
        isDenied(Status.Code.NOT_FOUND, () -> operator.skipEvent(skip));
        operator.finishUpgrade(finish);
        // An export contains events.
        ExportReplicaRequest export = ExportReplicaRequest.newBuilder().setNode("n1").build();
        isDenied(Status.Code.PERMISSION_DENIED, () -> operator.exportReplica(export));
        isDenied(Status.Code.FAILED_PRECONDITION, () -> admin(admin).exportReplica(export));
    }

    @Test
    void aBackupNeedsAccessToAllEventsAndARestoreTheRightToWriteThem() {
        AdminBlockingStub operator = admin(addUser("no-backup", "--role", "operator"));
        AdminBlockingStub backup = admin(addUser("nightly", "--role", "operator,reader"));
        GetBackupPointRequest point = GetBackupPointRequest.getDefaultInstance();
        isDenied(Status.Code.PERMISSION_DENIED, () -> operator.getBackupPoint(point));
        isDenied(
                Status.Code.PERMISSION_DENIED,
                () -> operator.readTransactions(ReadTransactionsRequest.getDefaultInstance()));
        backup.getBackupPoint(point);

        BeginRestoreRequest begin = BeginRestoreRequest.getDefaultInstance();
        isDenied(Status.Code.PERMISSION_DENIED, () -> backup.beginRestore(begin));
        isDenied(
                Status.Code.PERMISSION_DENIED,
                () -> backup.restoreTransactions(RestoreTransactionsRequest.getDefaultInstance()));
        isDenied(
                Status.Code.PERMISSION_DENIED,
                () -> backup.finishRestore(FinishRestoreRequest.getDefaultInstance()));
        isDenied(Status.Code.INVALID_ARGUMENT, () -> admin(admin).beginRestore(begin));
    }

    @Test
    void aLimitToStreamsAppliesToEveryCall() {
        NewEvent secret = event("secret-1", "Happened", "{}");
        NewEvent open = event("open-1", "Happened", "{}");
        EventStoreBlockingStub all = events(admin);
        int partition = all.append(append(secret)).getPosition().getPartition();
        all.append(append(open));

        EventStoreBlockingStub limited =
                events(addUser("limited", "--role", "writer", "--streams", "open-,public-"));
        limited.append(append(event("open-1", "Happened", "{}")));
        isDenied(Status.Code.PERMISSION_DENIED, () -> limited.append(append(secret)));
        isDenied(
                Status.Code.PERMISSION_DENIED,
                () ->
                        limited.append(
                                append(event("open-1", "Happened", "{}")).toBuilder()
                                        .setPartitionKey("secret-1")
                                        .addConditions(exactly("secret-1", 7))
                                        .build()));
        isDenied(
                Status.Code.PERMISSION_DENIED,
                () ->
                        limited.readStream(
                                        ReadStreamRequest.newBuilder()
                                                .setStream("secret-1")
                                                .build())
                                .hasNext());
        isDenied(
                Status.Code.PERMISSION_DENIED,
                () ->
                        limited.subscribe(
                                        SubscribeRequest.newBuilder()
                                                .setStream(
                                                        SubscribeRequest.StreamSource.newBuilder()
                                                                .setStream("secret-1"))
                                                .build())
                                .hasNext());
        assertThat(streams(limited.readAll(ReadAllRequest.getDefaultInstance())))
                .contains("open-1")
                .allMatch(stream -> stream.startsWith("open-"));
        assertThat(
                        streams(
                                limited.readPartition(
                                        ReadPartitionRequest.newBuilder()
                                                .setPartition(partition)
                                                .build())))
                .allMatch(stream -> stream.startsWith("open-"));
        assertThat(subscribed(limited))
                .contains("open-1")
                .allMatch(stream -> stream.startsWith("open-"));

        assertThat(
                        limited.getEvent(GetEventRequest.newBuilder().setId(open.getId()).build())
                                .hasEvent())
                .isTrue();
        for (String key : List.of("", "secret-1")) {
            GetEventRequest find =
                    GetEventRequest.newBuilder().setId(secret.getId()).setPartitionKey(key).build();
            assertThat(all.getEvent(find).hasEvent()).isTrue();
            isDenied(Status.Code.NOT_FOUND, () -> limited.getEvent(find));
        }
    }

    private static List<String> streams(Iterator<ReadResponse> responses) {
        List<String> streams = new ArrayList<>();
        responses.forEachRemaining(response ->
                response.getEventsList().stream()
                        .map(RecordedEvent::getStream)
                        .forEach(streams::add));
        return streams;
    }

    /// {@return the streams of all events until the subscription has caught up}
    private static List<String> subscribed(EventStoreBlockingStub events) {
        List<String> streams = new ArrayList<>();
        Iterator<SubscribeFrame> frames =
                events.subscribe(
                        SubscribeRequest.newBuilder()
                                .setAll(SubscribeRequest.AllSource.getDefaultInstance())
                                .build());
        while (true) {
            SubscribeFrame frame = frames.next();
            if (frame.hasCaughtUp()) {
                return streams;
            }
            frame.getEvents().getEventsList().stream()
                    .map(RecordedEvent::getStream)
                    .forEach(streams::add);
        }
    }

    /// The client sends appends in a stream of its own, whose answers are part of messages.
    @Test
    void theClientReportsDeniedAppends() {
        String token = addUser("appender", "--role", "writer", "--streams", "mine-");
        events(token);
        try (RidgelineClient client = client().token(token).build();
                RidgelineClient operator = client().token(admin).build()) {
            operator.schemas().register("Described", SchemaDefinition.jsonSchema("{}"));
            client.append("mine-1").event("Happened", "{}").send();
            assertThatThrownBy(() -> client.append("yours-1").event("Happened", "{}").send())
                    .isInstanceOf(AccessDeniedException.class)
                    .hasMessageContaining("yours-1");
            EventData unknownSchema = EventData.json("Described", "{}").withSchemaId(9);
            assertThatThrownBy(() -> client.append("mine-1").event(unknownSchema).send())
                    .isInstanceOfSatisfying(
                            RidgelineException.class,
                            failure ->
                                    assertThat(failure.code())
                                            .isEqualTo(ErrorCode.SCHEMA_MISMATCH));
        }
        try (RidgelineClient client = client().token("wrong").build()) {
            assertThatThrownBy(() -> client.append("mine-1").event("Happened", "{}").send())
                    .isInstanceOf(AccessDeniedException.class)
                    .hasMessageContaining("login failed");
        }
    }

    @Test
    void aClientCertificateIsALogin() {
        try (RidgelineClient client =
                client().certificate(certificates.clientCertificate(), certificates.clientKey())
                        .build()) {
            assertThat(Admin.of(client).status().ready()).isTrue();
            assertThatThrownBy(() -> client.append("mine").event("Happened", "{}").send())
                    .isInstanceOf(AccessDeniedException.class)
                    .hasMessageContaining("user backup");
        }
    }

    @Test
    void anotherCertificateIsUsedWithoutARestart() throws IOException {
        Path folder = TestEnvironment.folder(AccessIT.class, "renewed");
        Certificates own = new Certificates(Files.createDirectories(folder.resolve("tls")), "x");
        try (Node renewed = own.configure(Node.on(folder.resolve("data"))).start()) {
            byte[] before = Files.readAllBytes(own.authority());
            own.replace();
            assertThat(own.authority()).isRegularFile().binaryContent().isNotEqualTo(before);
            Awaitility.await("both ports to use the new certificate")
                    .atMost(Duration.ofSeconds(30))
                    .ignoreExceptions()
                    .untilAsserted(() -> {
                        try (RidgelineClient client =
                                RidgelineClient.builder()
                                        .servers("localhost:" + renewed.port())
                                        .tls(own.authority())
                                        .failFast()
                                        .build()) {
                            assertThat(Admin.of(client).status().ready()).isTrue();
                        }
                        assertThat(
                                        RestAssured.given()
                                                .config(trusting(own.authority()))
                                                .get(
                                                        "https://localhost:"
                                                                + renewed.managementPort()
                                                                + "/q/health/live")
                                                .statusCode())
                                .isEqualTo(200);
                    });
        }
    }

    @Test
    void aJsonWebTokenIsALogin() throws GeneralSecurityException {
        String claims =
                """
                {"iss": "%s", "aud": "ridgeline", "sub": "alice", "groups": ["ridgeline-writer"],
                 "iat": %2$d, "exp": %3$d}\
                """
                        .formatted(ISSUER, epochSeconds(), epochSeconds() + 300);
        try (RidgelineClient client = client().token(signed(claims)).build()) {
            client.append("alice").event("Happened", "{}").send();
        }
        management()
                .header("Authorization", "Bearer " + signed(claims))
                .header("X-Ridgeline-Console", "true")
                .body("{\"stream\": \"alice\"}")
                .post("/console/api/events")
                .then()
                .statusCode(200);
    }

    @Test
    void operatorsChangeSchemasAndEveryRoleReadsThem() throws GeneralSecurityException {
        SchemaDefinition schema = SchemaDefinition.avro("\"int\"");
        try (RidgelineClient operator = inGroup("ridgeline-operator");
                RidgelineClient writer = inGroup("ridgeline-writer");
                RidgelineClient monitor = inGroup("other")) {
            operator.schemas().register("Counted", schema);
            assertThat(operator.schemas().get("Counted", 1)).isEqualTo(schema);
            assertThat(writer.schemas().get("Counted", 1)).isEqualTo(schema);
            for (Runnable call :
                    List.<Runnable>of(
                            () -> writer.schemas().register("Counted", schema),
                            () -> writer.schemas().check("Counted", 0, schema),
                            () -> writer.schemas().removeCompatibility("*"),
                            () -> monitor.schemas().list(""))) {
                assertThatThrownBy(call::run).hasMessageContaining("this needs the role");
            }
        }
    }

    private static RidgelineClient inGroup(String group) throws GeneralSecurityException {
        String claims =
                """
                {"iss": "%s", "aud": "ridgeline", "sub": "bob", "groups": ["%s"], "iat": %d, "exp": %d}\
                """
                        .formatted(ISSUER, group, epochSeconds(), epochSeconds() + 300);
        return client().token(signed(claims)).build();
    }

    private static long epochSeconds() {
        return System.currentTimeMillis() / 1_000;
    }

    /// {@return a JSON Web Token of the identity provider}
    private static String signed(String claims) throws GeneralSecurityException {
        String text =
                base64("{\"alg\":\"RS256\"}".getBytes(UTF_8))
                        + "."
                        + base64(claims.getBytes(UTF_8));
        Signature signature = Signature.getInstance("SHA256withRSA");
        signature.initSign(PROVIDER.getPrivate());
        signature.update(text.getBytes(UTF_8));
        return text + "." + base64(signature.sign());
    }

    private static String base64(byte[] bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    @Test
    void aRemovedUserLosesOpenSubscriptions() throws IOException {
        String token = addUser("leaver", "--role", "reader");
        events(token);
        List<Object> received = new CopyOnWriteArrayList<>();
        try (RidgelineClient client = client().token(token).build();
                Subscription subscription =
                        client.subscribe(Source.stream("news")).start(received::add)) {
            EventStoreBlockingStub all = events(admin);
            all.append(append(event("news", "Before", "{}")));
            Awaitility.await("the first event").until(() -> received.size() == 1);
            Files.writeString(
                    USERS,
                    String.join(
                                    "\n",
                                    Files.readAllLines(USERS).stream()
                                            .filter(line -> !line.startsWith("leaver."))
                                            .toList())
                            + "\n");
            assertThat(subscription.done())
                    .failsWithin(Duration.ofSeconds(30))
                    .withThrowableThat()
                    .withCauseInstanceOf(AccessDeniedException.class);
            all.append(append(event("news", "After", "{}")));
            assertThat(received).hasSize(1);
        }
    }

    @Test
    void deniedCallsAreCountedAndLoggedWithoutSecrets() {
        String token = "a-secret-that-nobody-must-see";
        for (int i = 0; i < 50; i++) {
            isDenied(
                    Status.Code.UNAUTHENTICATED,
                    () ->
                            AdminGrpc.newBlockingStub(channel(token))
                                    .getStatus(GetStatusRequest.getDefaultInstance()));
        }
        assertThat(node.log()).contains("denied a call of address 127.0.0.1").doesNotContain(token);
        assertThat(node.log().lines().filter(line -> line.contains("address 127.0.0.1")).count())
                .isLessThan(10);
        String metrics =
                management()
                        .header("Authorization", "Bearer " + admin)
                        .get("/q/metrics")
                        .asString();
        assertThat(metrics).containsPattern("ridgeline_denied_calls_total ([5-9]\\d|\\d{3,})\\.0");
    }

    @Test
    void theManualShowsALogin() throws IOException {
        Path folder = TestEnvironment.folder(AccessIT.class, "manual");
        Files.createSymbolicLink(folder.resolve("ridgeline"), TestEnvironment.script());
        String port = Integer.toString(FreePorts.tcp(30));
        try (Command.Running cluster = manual(folder, "login-server", port).start()) {
            cluster.awaitOutput("Ctrl-C");
            Outcome client = manual(folder, "login-client", port).run();
            assertThat(client.exit()).as("%s%n%s", client, cluster.err()).isZero();
            assertThat(client.out()).contains("appended: hello @0", "hello @0  Greeted");
        }
    }

    private static Command manual(Path folder, String block, String port) {
        String commands =
                CodeBlock.of(
                                TestEnvironment.root().resolve("docs/operating/security.md"),
                                "sh " + block)
                        .replace("8200", port);
        return Command.fromManual(folder, commands);
    }

    @Test
    void theCommandLineExplainsWhatIsMissing() {
        Cli cli = new Cli(FOLDER, node.port());
        String ca = certificates.authority().toString();
        Outcome plain = cli.run("status");
        assertThat(plain.exit()).isOne();
        assertThat(plain.err()).contains("if it uses TLS");
        Outcome anonymous = cli.run("status", "--ca", ca);
        assertThat(anonymous.err()).contains("RIDGELINE_TOKEN").doesNotContain("\tat ");
        Outcome good =
                cli.command("status").with("RIDGELINE_TOKEN", admin).with("RIDGELINE_CA", ca).run();
        assertThat(good.exit()).as(good.err()).isZero();
        assertThat(good.out()).contains("ready").doesNotContain("warning");
    }

    @Test
    void onlyOperatorsSeeTheAuditRecordsWhichNameTheUser() {
        String reader = addUser("curious", "--role", "reader");
        AdminBlockingStub operator = admin(addUser("on-call", "--role", "operator"));
        operator.finishUpgrade(FinishUpgradeRequest.getDefaultInstance());

        ListAuditRecordsRequest own =
                ListAuditRecordsRequest.newBuilder().setUser("on-call").build();
        assertThat(operator.listAuditRecords(own).getRecordsList())
                .extracting(AuditRecord::getOperation)
                .containsExactly("FinishUpgrade");
        assertThat(GrpcError.by(() -> admin(reader).listAuditRecords(own)).code())
                .isEqualTo("PERMISSION_DENIED");
    }

    @Test
    void trimsNeedTheirOwnRoleAndQueriesTheirPartitionKey() {
        String writes = addUser("scribe", "--role", "writer");
        String trims = addUser("gardener", "--role", "trimmer", "--streams", "hedge");
        knownChannel(trims);
        try (RidgelineClient writer = client().token(writes).build();
                RidgelineClient trimmer = client().token(trims).build()) {
            writer.append("lawn").partitionKey("hedge").event("Grown", "0").stream("hedge")
                    .event("Grown", "1")
                    .event("Grown", "2")
                    .send();
            assertThatThrownBy(writer.trim("hedge").upTo(0)::send)
                    .isInstanceOf(AccessDeniedException.class)
                    .hasMessageContaining("trimmer");
            assertThatThrownBy(trimmer.trim("lawn").partitionKey("hedge").upTo(0)::send)
                    .isInstanceOf(AccessDeniedException.class);
            assertThatThrownBy(() -> trimmer.range("lawn", "hedge"))
                    .isInstanceOf(AccessDeniedException.class);
            assertThatThrownBy(
                            trimmer.append("hedge")
                                            .partitionKey("bank")
                                            .event("Guessed", "{}")
                                            .expectNone(Query.all(), Position.START)
                                    ::send)
                    .isInstanceOf(AccessDeniedException.class);
            assertThat(trimmer.read(Source.all()).stream().map(event -> event.dataText()))
                    .containsExactly("1", "2");
            assertThatThrownBy(
                            trimmer.appendAcross(
                                            trimmer.append("hedge")
                                                    .partitionKey("bank")
                                                    .event("Locked", "{}"))
                                    ::send)
                    .isInstanceOf(AccessDeniedException.class);
            trimmer.trim("hedge").upTo(0).send();
            assertThat(trimmer.key("hedge").read(Query.all()).events())
                    .extracting(event -> event.dataText())
                    .containsExactly("2");
        }
    }
}
