package io.ridgeline.cli.training;

import io.ridgeline.cli.Ridgeline;
import io.ridgeline.cli.output.Terminal;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.hc.core5.http.ClassicHttpRequest;
import org.apache.hc.core5.http.HttpException;
import org.apache.hc.core5.http.HttpStatus;
import org.apache.hc.core5.http.config.Http1Config;
import org.apache.hc.core5.http.impl.io.DefaultBHttpServerConnection;
import org.apache.hc.core5.http.io.entity.EntityUtils;
import org.apache.hc.core5.http.message.BasicClassicHttpResponse;

/// Runs the usual client commands in one JVM, whose cache then has their classes (decision 13).
public final class CommandTraining {
    private static final int IMPORTED_EVENTS = 5_000;
    private static final int IMPORTED_STREAMS = 500;

    /// The words of a command are separated by single spaces.
    private static final String COMMANDS =
            """
            append trained-1 --type Paid --data {"cents":1}
            append trained-1 --type Paid --data {"cents":2} --expect 0 --tag shop=s --metadata {} --json
            append trained-1 --type Paid --expect none
            read --stream trained-1
            read --stream trained-1 --backward --limit 1 --json
            streams
            status
            status --json
            health
            layout
            timer list
            schema list
            import FOLDER/events
            read --all --json
            export
            backup create FOLDER/backups
            group create trained --mode shared --prefix imported-1
            group forward trained --url URL --secret-file FOLDER/secret --count 1000
            group list
            group show trained
            group delete trained --yes
            trim trained-1 --keep-last 1 --yes
            erase --stream trained-1 --dry-run
            append --help
            """;

    private CommandTraining() {}

    /// Takes a folder for its files, and the address of a node with TLS. The environment has the
    /// authority and the token. Commands may fail, which only leaves some classes out.
    public static void main(String[] arguments) throws IOException {
        Path folder = Path.of(arguments[0]);
        String server = " --server " + arguments[1];
        Files.write(
                folder.resolve("events"),
                IntStream.range(0, IMPORTED_EVENTS).mapToObj(CommandTraining::event).toList());
        Files.writeString(folder.resolve("secret"), "whsec_" + "A".repeat(32));
        ServerSocket receiver = new ServerSocket(0, 0, InetAddress.ofLiteral("127.0.0.1"));
        Thread.ofPlatform().daemon().start(() -> receive(receiver));
        String url = "http://127.0.0.1:" + receiver.getLocalPort();

        // Without the authority, it fails, but loads the classes for plain connections.
        run(Map.of(), folder, "append trained-0 --type Paid --timeout 500ms" + server);
        for (String line : COMMANDS.replace("URL", url).lines().toList()) {
            run(System.getenv(), folder, line + server);
        }
        // The last one takes the way of a real process, and ends this one.
        Ridgeline.main(
                ("bench append --callers 1 --warm-up 1 --seconds 1 --yes --json" + server)
                        .split(" ", -1));
    }

    private static String event(int number) {
        return """
        {"stream":"imported-%s","type":"Paid","tags":{"shop":"s"},"data":{"number":%s,"lines":[{"title":"a book"}]}}\
        """
                .formatted(number % IMPORTED_STREAMS, number);
    }

    /// Accepts all webhooks. A small Java runtime lacks the JDK's HTTP server.
    private static void receive(ServerSocket listener) {
        while (!listener.isClosed()) {
            try (var http = new DefaultBHttpServerConnection("http", Http1Config.DEFAULT)) {
                http.bind(listener.accept());
                for (ClassicHttpRequest request = http.receiveRequestHeader();
                        request != null;
                        request = http.receiveRequestHeader()) {
                    http.receiveRequestEntity(request);
                    EntityUtils.consume(request.getEntity());
                    http.sendResponseHeader(new BasicClassicHttpResponse(HttpStatus.SC_NO_CONTENT));
                    http.flush();
                }
            } catch (HttpException | IOException _) {
                // The sender connects again.
            }
        }
    }

    private static void run(Map<String, String> environment, Path folder, String line) {
        String[] words = line.split(" ", -1);
        for (int i = 0; i < words.length; i++) {
            words[i] = words[i].replace("FOLDER", folder.toString());
        }
        Terminal terminal =
                new Terminal(
                        InputStream.nullInputStream(),
                        OutputStream.nullOutputStream(),
                        System.err,
                        environment,
                        Set.of());
        int _ = Ridgeline.run(terminal, words);
    }
}
