package io.ridgeline.it.chaos;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A proxy in front of an S3 server on loopback, which lets chosen requests fail. It serves one
/// request per connection.
public final class FlakyHttpProxy implements AutoCloseable {
    private static final Pattern LENGTH = Pattern.compile("(?im)^content-length: *([0-9]+)");
    private static final String SLOW_DOWN =
            "<Error><Code>SlowDown</Code><Message>Please reduce your request rate.</Message></Error>";

    /// The fate of a request.
    public enum Fault {
        NONE,
        THROTTLED,
        /// The server gets half of the body.
        REQUEST_CUT,
        /// The server acts, and the client gets no answer.
        ANSWER_LOST,
        /// The client gets all but the last bytes.
        ANSWER_CUT
    }

    private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final int serverPort;
    private final Function<String, Fault> faults;
    private final List<String> requests = new CopyOnWriteArrayList<>();

    /// @param faults chooses by the first line of a request, on any thread
    public FlakyHttpProxy(int serverPort, Function<String, Fault> faults) throws IOException {
        this.serverPort = serverPort;
        this.faults = faults;
        Thread.ofVirtual().start(this::accept);
    }

    public int port() {
        return listener.getLocalPort();
    }

    /// {@return the first lines of all requests so far}
    public List<String> requests() {
        return List.copyOf(requests);
    }

    private void accept() {
        try {
            while (true) {
                Socket client = listener.accept();
                Thread.ofVirtual()
                        .start(() -> {
                            try (client) {
                                serve(
                                        new BufferedInputStream(client.getInputStream()),
                                        client.getOutputStream());
                            } catch (IOException _) {
                                // The client sees a broken connection.
                            }
                        });
            }
        } catch (IOException _) {
            // The proxy is closed.
        }
    }

    private void serve(InputStream in, OutputStream out) throws IOException {
        StringBuilder head = new StringBuilder();
        while (head.lastIndexOf("\r\n\r\n") < 0) {
            int next = in.read();
            if (next < 0) {
                return;
            }
            head.append((char) next);
        }
        Matcher length = LENGTH.matcher(head);
        byte[] body = in.readNBytes(length.find() ? Integer.parseInt(length.group(1)) : 0);
        String line = head.substring(0, head.indexOf("\r\n"));
        requests.add(line);
        Fault fault = faults.apply(line);
        if (fault == Fault.THROTTLED) {
            out.write(
                    ("HTTP/1.1 503 Slow Down\r\nConnection: close\r\nContent-Length: "
                                    + SLOW_DOWN.length()
                                    + "\r\n\r\n"
                                    + SLOW_DOWN)
                            .getBytes(ISO_8859_1));
            return;
        }
        try (Socket server = new Socket(InetAddress.getLoopbackAddress(), serverPort)) {
            String closing =
                    head.toString()
                            .replaceAll("(?im)^connection:.*\r\n", "")
                            .replaceFirst("\r\n", "\r\nConnection: close\r\n");
            server.getOutputStream().write(closing.getBytes(ISO_8859_1));
            server.getOutputStream()
                    .write(body, 0, fault == Fault.REQUEST_CUT ? body.length / 2 : body.length);
            if (fault != Fault.REQUEST_CUT) {
                byte[] answer = server.getInputStream().readAllBytes();
                if (fault != Fault.ANSWER_LOST) {
                    out.write(answer, 0, answer.length - (fault == Fault.ANSWER_CUT ? 10 : 0));
                }
            }
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
    }
}
