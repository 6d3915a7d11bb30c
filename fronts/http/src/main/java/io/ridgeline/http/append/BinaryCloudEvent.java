package io.ridgeline.http.append;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufInputStream;
import io.ridgeline.http.exchange.PercentEncoding;
import io.ridgeline.http.exchange.Problem;
import io.ridgeline.http.exchange.StreamedResponse;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpServerRequest;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;

/// Converts a CloudEvent from the binary mode of the [HTTP
/// binding](https://github.com/cloudevents/spec/blob/v1.0.2/cloudevents/bindings/http-protocol-binding.md)
/// to the structured one, so that both are stored alike.
final class BinaryCloudEvent {
    private static final String PREFIX = "ce-";
    private static final Pattern NAME = Pattern.compile("(?!data$|datacontenttype$)[a-z0-9]+");
    private static final Pattern ESCAPE = Pattern.compile("\\\\(.)");

    private BinaryCloudEvent() {}

    /// {@return whether a request has attributes in its headers}
    static boolean isIn(HttpServerRequest request) {
        for (Map.Entry<String, String> header : request.headers()) {
            if (isAttribute(header.getKey())) {
                return true;
            }
        }
        return false;
    }

    private static boolean isAttribute(String header) {
        return header.regionMatches(true, 0, PREFIX, 0, PREFIX.length());
    }

    /// {@return the JSON of the event}
    static byte[] toStructured(HttpServerRequest request, ByteBuf body) {
        return StreamedResponse.Text.bytes(json -> {
            json.writeStartObject();
            for (Map.Entry<String, String> header : request.headers()) {
                if (isAttribute(header.getKey())) {
                    String name =
                            header.getKey().substring(PREFIX.length()).toLowerCase(Locale.ROOT);
                    if (!NAME.matcher(name).matches()) {
                        throw Problem.invalid(
                                header.getKey(),
                                "is not an attribute: names have only letters and digits, the data is the body, and its type is the Content-Type");
                    }
                    // The SDKs for Go and Java do not encode their headers.
                    json.writeStringField(
                            name,
                            PercentEncoding.decodeIfEncoded(
                                    unquote(header.getValue()), header.getKey()));
                }
            }
            String type = request.getHeader(HttpHeaders.CONTENT_TYPE);
            if (type != null) {
                json.writeStringField("datacontenttype", type);
            }
            if (body.isReadable()) {
                json.writeFieldName("data_base64");
                json.writeBinary(new ByteBufInputStream(body), body.readableBytes());
            }
            json.writeEndObject();
        });
    }

    private static String unquote(String value) {
        return value.length() > 1 && value.startsWith("\"") && value.endsWith("\"")
                ? ESCAPE.matcher(value.substring(1, value.length() - 1)).replaceAll("$1")
                : value;
    }
}
