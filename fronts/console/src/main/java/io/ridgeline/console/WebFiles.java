package io.ridgeline.console;

import io.ridgeline.client.ErrorCode;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerResponse;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Serves the files of the page. They contain no data, so they need no login.
final class WebFiles {
    private static final Pattern NAME =
            Pattern.compile("(?:lib/|views/)?[a-z-]+\\.(html|js|css|svg)");
    private static final Map<String, String> TYPES =
            Map.of(
                    "html",
                    "text/html",
                    "js",
                    "text/javascript",
                    "css",
                    "text/css",
                    "svg",
                    "image/svg+xml");

    /// The files that were requested. Responses share them, so that callers without a login cannot
    /// fill the heap.
    private static final Map<String, Buffer> LOADED = new ConcurrentHashMap<>();

    private WebFiles() {}

    /// Sends a file; may block.
    ///
    /// @param path relative to the page; empty for the page itself
    static void send(String path, HttpServerResponse response) {
        Matcher name = NAME.matcher(path.isEmpty() ? "index.html" : path);
        Buffer file = name.matches() ? LOADED.computeIfAbsent(name.group(), WebFiles::load) : null;
        if (file == null) {
            new ConsoleError(ErrorCode.NOT_FOUND, "there is no such file; open /console/")
                    .send(response);
        } else {
            response.putHeader(
                            HttpHeaders.CONTENT_TYPE, TYPES.get(name.group(1)) + "; charset=utf-8")
                    .end(file);
        }
    }

    private static @Nullable Buffer load(String name) {
        try (InputStream list = WebFiles.class.getResourceAsStream("libraries.properties")) {
            Properties libraries = new Properties();
            libraries.load(list);
            try (InputStream file =
                    WebFiles.class.getResourceAsStream(
                            libraries.getProperty(name, "web/" + name))) {
                return file == null ? null : Buffer.buffer(file.readAllBytes());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
