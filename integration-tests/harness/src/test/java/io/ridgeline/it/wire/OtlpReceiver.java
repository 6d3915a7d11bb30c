package io.ridgeline.it.wire;

import com.google.protobuf.ByteString;
import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.opentelemetry.proto.collector.trace.v1.ExportTraceServiceRequest;
import io.opentelemetry.proto.collector.trace.v1.ExportTraceServiceResponse;
import io.opentelemetry.proto.collector.trace.v1.TraceServiceGrpc;
import io.opentelemetry.proto.trace.v1.ResourceSpans;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/// Receives spans by OTLP over gRPC.
public final class OtlpReceiver extends TraceServiceGrpc.TraceServiceImplBase
        implements AutoCloseable {
    private final List<ReceivedSpan> spans = new CopyOnWriteArrayList<>();
    private final Server server;

    /// A span with its node, and its ids in hexadecimal.
    public record ReceivedSpan(
            String node,
            String name,
            String trace,
            String id,
            String parent,
            String state,
            long nanos) {}

    /// Starts to listen on a free port.
    public OtlpReceiver() throws IOException {
        server =
                NettyServerBuilder.forAddress(
                                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                        .addService(this)
                        .build()
                        .start();
    }

    /// {@return its URL}
    public String endpoint() {
        return "http://127.0.0.1:" + server.getPort();
    }

    /// {@return all spans so far}
    public List<ReceivedSpan> spans() {
        return List.copyOf(spans);
    }

    @Override
    public void export(
            ExportTraceServiceRequest request,
            StreamObserver<ExportTraceServiceResponse> observer) {
        for (ResourceSpans resource : request.getResourceSpansList()) {
            String node =
                    resource.getResource().getAttributesList().stream()
                            .filter(each -> each.getKey().equals("service.instance.id"))
                            .map(each -> each.getValue().getStringValue())
                            .findFirst()
                            .orElse("");
            resource.getScopeSpansList().stream()
                    .flatMap(scope -> scope.getSpansList().stream())
                    .forEach(span ->
                            spans.add(
                                    new ReceivedSpan(
                                            node,
                                            span.getName(),
                                            hex(span.getTraceId()),
                                            hex(span.getSpanId()),
                                            hex(span.getParentSpanId()),
                                            span.getTraceState(),
                                            span.getEndTimeUnixNano()
                                                    - span.getStartTimeUnixNano())));
        }
        observer.onNext(ExportTraceServiceResponse.getDefaultInstance());
        observer.onCompleted();
    }

    private static String hex(ByteString id) {
        return HexFormat.of().formatHex(id.toByteArray());
    }

    @Override
    public void close() {
        server.shutdownNow();
    }
}
