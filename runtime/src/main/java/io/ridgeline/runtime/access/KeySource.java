package io.ridgeline.runtime.access;

import io.ridgeline.spi.config.ConfigFiles;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// The place where the identity provider publishes its keys.
interface KeySource {
    /// {@return the present content} Blocks for a limited time.
    String read() throws IOException, InterruptedException;

    /// {@return the source at a location}
    ///
    /// @param location a file or an `https` address
    static KeySource at(String location) {
        return location.startsWith("https://")
                ? () -> download(URI.create(location), Duration.ofSeconds(10))
                : () -> readFile(Path.of(location));
    }

    /// A file of another kind is read, too, so that the error is about its content.
    private static String readFile(Path file) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        return new String(bytes, ConfigFiles.charset(bytes));
    }

    /// {@return the document at an address}
    ///
    /// @param timeout for the whole exchange; that of a request would end with the headers
    static String download(URI address, Duration timeout) throws IOException, InterruptedException {
        HttpClient client = HttpClient.newHttpClient();
        try {
            HttpResponse<String> response =
                    client.sendAsync(
                                    HttpRequest.newBuilder(address).build(),
                                    BodyHandlers.limiting(BodyHandlers.ofString(), 1 << 20))
                            .get(timeout.toNanos(), TimeUnit.NANOSECONDS);
            if (response.statusCode() != 200) {
                throw new IOException("the server answers with status " + response.statusCode());
            }
            return response.body();
        } catch (TimeoutException e) {
            throw new IOException("no complete answer within " + timeout.toSeconds() + " s", e);
        } catch (ExecutionException e) {
            throw new IOException("the request failed: " + e.getCause(), e);
        } finally {
            client.shutdownNow();
        }
    }
}
