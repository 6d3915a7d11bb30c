package io.ridgeline.compatibility;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/// Describes the operations in the OpenAPI document of a node: their parameters, and the fields of
/// their requests and responses.
final class OpenApi {
    private static final List<String> METHODS =
            List.of("get", "head", "post", "put", "delete", "patch");
    private static final Node MISSING = new Node("", Map.of());

    /// A JSON value. The children of an array are named by their index.
    private record Node(String text, Map<String, Node> children) {
        Node get(String name) {
            return children.getOrDefault(name, MISSING);
        }

        /// {@return the elements of an array, or else the value itself}
        List<String> texts() {
            return text.isEmpty()
                    ? children.values().stream().map(Node::text).toList()
                    : List.of(text);
        }
    }

    private final Node root;
    private final Description description = new Description();

    private OpenApi(Node root) {
        this.root = root;
    }

    static Description describe(String document) throws IOException {
        try (JsonParser parser = new JsonFactory().createParser(document)) {
            parser.nextToken();
            OpenApi api = new OpenApi(read(parser));
            api.root.get("paths").children().forEach(api::describePath);
            return api.description;
        }
    }

    private static Node read(JsonParser parser) throws IOException {
        if (parser.currentToken().isScalarValue()) {
            return new Node(parser.getText(), Map.of());
        }
        Map<String, Node> children = new LinkedHashMap<>();
        while (!parser.nextValue().isStructEnd()) {
            children.put(
                    Objects.requireNonNullElse(parser.currentName(), "" + children.size()),
                    read(parser));
        }
        return new Node("", children);
    }

    private Node resolve(Node node) {
        String reference = node.get("$ref").text();
        Node target = reference.isEmpty() ? node : root;
        for (String name : Stream.of(reference.split("/", -1)).skip(1).toList()) {
            target = target.get(name);
        }
        return target;
    }

    private void describePath(String path, Node item) {
        for (String method : METHODS.stream().filter(item.children()::containsKey).toList()) {
            Node operation = item.get(method);
            String subject = method.toUpperCase(Locale.ROOT) + " " + path;
            // Generated clients name their functions after it.
            description.promise(subject, "is " + operation.get("operationId").text());
            Stream.of(item, operation)
                    .flatMap(owner -> owner.get("parameters").children().values().stream())
                    .map(this::resolve)
                    .forEach(parameter -> {
                        String name =
                                parameter.get("in").text() + " " + parameter.get("name").text();
                        describeSchema(subject + " " + name, parameter.get("schema"), true);
                        if (parameter.get("required").text().equals("true")) {
                            description.restrict(subject, "needs " + name);
                        }
                    });
            Node body = resolve(operation.get("requestBody"));
            if (body.get("required").text().equals("true")) {
                description.restrict(subject, "needs a body");
            }
            describeContent(subject + " takes ", body, true);
            operation
                    .get("responses")
                    .children()
                    .forEach((status, response) -> {
                        description.promise(subject, "answers " + status);
                        resolve(response)
                                .get("headers")
                                .children()
                                .keySet()
                                .forEach(header ->
                                        description.promise(subject, status + " has " + header));
                        describeContent(subject + " " + status + " ", resolve(response), false);
                    });
        }
    }

    private void describeContent(String subject, Node owner, boolean isRequest) {
        owner.get("content")
                .children()
                .forEach((type, content) ->
                        describeSchema(subject + type + " $", content.get("schema"), isRequest));
    }

    /// A request may come to allow more, and a response to guarantee more.
    private void describeSchema(String subject, Node given, boolean isRequest) {
        Node schema = resolve(given);
        description.promise(subject, "exists");
        for (String kind : List.of("type", "enum")) {
            for (String value : schema.get(kind).texts()) {
                description.promise(subject, "can be " + value);
                if (!isRequest && kind.equals("type")) {
                    description.restrict(subject, "must be expected as " + value);
                }
            }
        }
        for (String field : schema.get("required").texts()) {
            if (isRequest) {
                description.restrict(subject, "needs " + field);
            } else {
                description.promise(subject, "always has " + field);
            }
        }
        schema.get("properties")
                .children()
                .forEach((name, field) -> describeSchema(subject + "." + name, field, isRequest));
        for (String elements : List.of("items", "additionalProperties")) {
            if (!schema.get(elements).children().isEmpty()) {
                describeSchema(subject + "[]", schema.get(elements), isRequest);
            }
        }
        Stream.of("allOf", "oneOf")
                .flatMap(kind -> schema.get(kind).children().values().stream())
                .forEach(part -> describeSchema(subject, part, isRequest));
    }
}
