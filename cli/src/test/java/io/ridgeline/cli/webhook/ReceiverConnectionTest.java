package io.ridgeline.cli.webhook;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ridgeline.cli.webhook.ReceiverConnection.Response;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import org.apache.hc.core5.http.ClassicHttpRequest;
import org.apache.hc.core5.http.io.entity.ByteArrayEntity;
import org.apache.hc.core5.http.message.BasicClassicHttpRequest;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The other end is a socket of the test, which writes its response before the request comes.
class ReceiverConnectionTest {
    private static final Duration LONG = Duration.ofMinutes(1);
    private static final Duration SHORT = Duration.ofMillis(1);

    /// More than the buffers of both sockets hold.
    private static final int LARGE_BYTES = 32 << 20;

    private final ServerSocket listener;
    private final ReceiverConnection connection;
    private final Socket peer;

    ReceiverConnectionTest() throws IOException, InterruptedException {
        listener = new ServerSocket(0, 0, InetAddress.ofLiteral("127.0.0.1"));
        connection = open("http", LONG);
        peer = listener.accept();
    }

    @AfterEach
    void close() throws IOException {
        connection.close();
        peer.close();
        listener.close();
    }

    private ReceiverConnection open(String scheme, Duration timeout)
            throws IOException, InterruptedException {
        ReceiverUrl url = ReceiverUrl.parse(scheme + "://127.0.0.1:" + listener.getLocalPort());
        return ReceiverConnection.open(url, new ReceiverTls(null), timeout);
    }

    private static ClassicHttpRequest request(int bytes) {
        ClassicHttpRequest request = new BasicClassicHttpRequest("POST", "/");
        request.addHeader("Content-Length", bytes);
        request.setEntity(new ByteArrayEntity(new byte[bytes], null));
        return request;
    }

    /// @param response with `~` for each line break
    private void write(String response) throws IOException {
        peer.getOutputStream().write(response.replace("~", "\r\n").getBytes(UTF_8));
    }

    private Response exchange(String response) throws IOException {
        write(response);
        return connection.exchange(request(2), LONG);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    HTTP/1.1 204 OK~~                                        | 204 | '' | true
                    HTTP/1.1 200 OK~Content-Length: 2~~ok                    | 200 | ok | true
                    HTTP/1.1 500 X~Transfer-Encoding: chunked~~2~no~0~~      | 500 | no | true
                    HTTP/1.1 103 Hints~~HTTP/1.1 200 OK~Content-Length: 0~~  | 200 | '' | true
                    HTTP/1.1 200 OK~Connection: close~Content-Length: 0~~    | 200 | '' | false
                    HTTP/1.0 200 OK~Content-Length: 0~~                      | 200 | '' | false
                    HTTP/1.1 204 OK~Content-Length: 5~~                      | 204 | '' | false
                    HTTP/1.1 204 OK~~unasked                                 | 204 | '' | false
                    HTTP/1.1 200 OK~Content-Length: many~~                   | 200 | '' | false
                    HTTP/1.1 200 OK~Transfer-Encoding: chunked~~broken~      | 200 | '' | false
                    """)
    void theStatusCountsAndOnlyACleanConnectionIsUsedAgain(
            String response, int status, String body, boolean isReusable) throws IOException {
        assertThat(exchange(response)).isEqualTo(new Response(status, null, body));
        assertThat(connection.resume(LONG)).isEqualTo(isReusable);
    }

    @Test
    void aConnectionThatTheReceiverHasClosedMeanwhileIsNotUsedAgain() throws IOException {
        exchange("HTTP/1.1 204 OK~~");
        peer.shutdownOutput();

        Awaitility.await().until(() -> !connection.resume(LONG));
    }

    @Test
    void aRefusalBeforeTheEndOfALargeRequestIsAnAnswer() throws IOException {
        write("HTTP/1.1 413 Too large~Retry-After: 7~Content-Length: 0~~");
        peer.close();

        assertThat(connection.exchange(request(LARGE_BYTES), LONG))
                .isEqualTo(new Response(413, "7", ""));
        assertThat(connection.isOpen()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(ints = {2, LARGE_BYTES})
    void theTimeoutEndsReadsAndWrites(int bytes) throws IOException {
        write("HTTP/1.1 200 OK~Unfinished: ");

        assertThatThrownBy(() -> connection.exchange(request(bytes), SHORT))
                .isInstanceOf(SocketTimeoutException.class);
        assertThat(connection.isOpen()).isFalse();
    }

    @Test
    void theTimeoutEndsAHandshake() {
        assertThatThrownBy(() -> open("https", Duration.ofMillis(200)))
                .isInstanceOf(SocketTimeoutException.class);
    }

    @Test
    void endlessHeadersAreNoAnswer() {
        assertThatThrownBy(() -> exchange("HTTP/1.1 200 OK~" + "A: b~".repeat(1_000)))
                .isInstanceOf(IOException.class)
                .isNotInstanceOf(SocketTimeoutException.class);
    }
}
