package io.ridgeline.http.exchange;

import io.vertx.core.Future;
import io.vertx.core.http.HttpMethod;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/// An operation of the API. The OpenAPI document has the same ones.
///
/// @param path the segments of the path, with variables in braces
/// @param parameters the names of its query parameters
/// @param handler sends the response, or else fails or throws
public record Route(
        HttpMethod method,
        List<String> path,
        List<String> parameters,
        Function<Exchange, Future<?>> handler) {
    /// Creates a route from the text of its path.
    public Route(
            HttpMethod method,
            String path,
            List<String> parameters,
            Function<Exchange, Future<?>> handler) {
        this(method, List.of(path.split("/", -1)), parameters, handler);
    }

    /// A route with the decoded variables of a path.
    public record Match(Route route, Map<String, String> variables) {}

    /// {@return the match if a path is that of this route, whatever the method}
    ///
    /// @param segments the parts of the path between its slashes, as they were sent
    public Optional<Match> match(String[] segments) {
        if (path.size() != segments.length) {
            return Optional.empty();
        }
        for (int i = 0; i < path.size(); i++) {
            if (path.get(i).startsWith("{")
                    ? segments[i].isEmpty()
                    : !path.get(i).equals(segments[i])) {
                return Optional.empty();
            }
        }
        Map<String, String> variables = new HashMap<>();
        for (int i = 0; i < path.size(); i++) {
            if (path.get(i).startsWith("{")) {
                String name = path.get(i).substring(1, path.get(i).length() - 1);
                String value = PercentEncoding.decode(segments[i], name);
                // Clients remove the segments . and .. from a URL, even if they are encoded.
                variables.put(
                        name,
                        value.equals("$.") || value.equals("$..") ? value.substring(1) : value);
            }
        }
        return Optional.of(new Match(this, variables));
    }
}
