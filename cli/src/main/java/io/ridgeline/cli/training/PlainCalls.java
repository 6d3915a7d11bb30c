package io.ridgeline.cli.training;

import com.google.protobuf.ByteString;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.TlsChannelCredentials;
import io.grpc.stub.MetadataUtils;
import io.ridgeline.api.forms.Ids;
import io.ridgeline.api.v1.AppendRequest;
import io.ridgeline.api.v1.EventStoreGrpc;
import io.ridgeline.api.v1.NewEvent;
import io.ridgeline.api.v1.ReadStreamRequest;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.util.UUID;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;

/// Requests without a client library: generated gRPC stubs, and HTTP.
final class PlainCalls {
    private static final byte[] BODY =
            ("{\"type\":\"Trained\",\"data\":" + ThreadStreams.DATA + "}")
                    .getBytes(StandardCharsets.UTF_8);

    private final ThreadStreams streams = new ThreadStreams("plain-");
    private final EventStoreGrpc.EventStoreBlockingStub stub;
    private final SSLSocketFactory sockets;
    private final String http;
    private final String authorization;

    PlainCalls(String grpc, String http, Path authority, String token)
            throws IOException, GeneralSecurityException {
        this.http = http;
        authorization = "Bearer " + token;
        TrustManager[] trust = trust(authority);
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(null, trust, null);
        sockets = tls.getSocketFactory();
        Metadata login = new Metadata();
        login.put(
                Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), authorization);
        stub =
                EventStoreGrpc.newBlockingStub(
                        Grpc.newChannelBuilder(
                                        grpc,
                                        TlsChannelCredentials.newBuilder()
                                                .trustManager(trust)
                                                .build())
                                .proxyDetector(_ -> null)
                                .intercept(MetadataUtils.newAttachHeadersInterceptor(login))
                                .build());
    }

    private static TrustManager[] trust(Path authority)
            throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
        store.load(null, null);
        try (InputStream in = Files.newInputStream(authority)) {
            store.setCertificateEntry(
                    "ca", CertificateFactory.getInstance("X.509").generateCertificate(in));
        }
        TrustManagerFactory factory =
                TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        factory.init(store);
        return factory.getTrustManagers();
    }

    void grpcCommand() {
        String stream = streams.next();
        var limited = stub.withDeadlineAfter(Training.TIMEOUT);
        limited.append(
                AppendRequest.newBuilder()
                        .setPartitionKey(stream)
                        .addEvents(
                                NewEvent.newBuilder()
                                        .setId(Ids.encode(UUID.randomUUID()))
                                        .setStream(stream)
                                        .setType("Trained")
                                        .setData(ByteString.copyFromUtf8(ThreadStreams.DATA)))
                        .build());
        limited.readStream(
                        ReadStreamRequest.newBuilder()
                                .setPartitionKey(stream)
                                .setStream(stream)
                                .build())
                .forEachRemaining(_ -> {});
    }

    void httpCommand() throws IOException {
        String stream = streams.next();
        HttpsURLConnection append = open(stream);
        append.setDoOutput(true);
        append.setRequestProperty("Content-Type", "application/json");
        try (OutputStream body = append.getOutputStream()) {
            body.write(BODY);
        }
        finish(append);
        finish(open(stream));
    }

    private HttpsURLConnection open(String stream) throws IOException {
        HttpsURLConnection request =
                (HttpsURLConnection)
                        URI.create("https://" + http + "/v1/streams/" + stream)
                                .toURL()
                                .openConnection();
        request.setSSLSocketFactory(sockets);
        request.setReadTimeout(Math.toIntExact(Training.TIMEOUT.toMillis()));
        request.setRequestProperty("Authorization", authorization);
        request.setRequestProperty("Accept", "application/json");
        return request;
    }

    private static void finish(HttpsURLConnection request) throws IOException {
        try (InputStream body = request.getInputStream()) {
            body.transferTo(OutputStream.nullOutputStream());
        }
    }
}
