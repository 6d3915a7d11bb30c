package io.ridgeline.it.limits;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.UnknownFieldSet;
import io.grpc.MethodDescriptor;
import io.grpc.ServiceDescriptor;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.protobuf.ProtoMethodDescriptorSupplier;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.kurrent.dbclient.proto.gossip.GossipGrpc;
import io.kurrent.dbclient.proto.persistentsubscriptions.PersistentSubscriptionsGrpc;
import io.kurrent.dbclient.proto.serverfeatures.ServerFeaturesGrpc;
import io.kurrent.dbclient.proto.streams.StreamsGrpc;
import io.kurrentdb.protocol.v2.streams.StreamsServiceGrpc;
import io.ridgeline.api.v1.AdminGrpc;
import io.ridgeline.api.v1.ConsumerGroupsGrpc;
import io.ridgeline.api.v1.ErasureGrpc;
import io.ridgeline.api.v1.EventStoreGrpc;
import io.ridgeline.api.v1.RetentionGrpc;
import io.ridgeline.api.v1.SchemaRegistryGrpc;
import io.ridgeline.api.v1.TimersGrpc;
import io.ridgeline.api.v1.UsersGrpc;
import java.util.Collections;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Requests with nothing but tiny fields. As objects, each takes more than a node with the default
/// heap has for all calls.
final class ExpandingRequests {
    /// A group with one field. No message declares its number, 999.
    private static final ByteString UNKNOWN_FIELDS =
            repeated(ByteString.fromHex("bb3e0800bc3e"), 200);

    /// @param field the one that is repeated
    record Request(String method, String field, Supplier<ByteString> message) {}

    private ExpandingRequests() {}

    /// {@return for each method, a request with unknown fields, and one for each repeated message}
    static Stream<Request> all() {
        return Stream.of(
                        EventStoreGrpc.getServiceDescriptor(),
                        AdminGrpc.getServiceDescriptor(),
                        ConsumerGroupsGrpc.getServiceDescriptor(),
                        ErasureGrpc.getServiceDescriptor(),
                        RetentionGrpc.getServiceDescriptor(),
                        SchemaRegistryGrpc.getServiceDescriptor(),
                        TimersGrpc.getServiceDescriptor(),
                        UsersGrpc.getServiceDescriptor(),
                        HealthGrpc.getServiceDescriptor(),
                        ServerReflectionGrpc.getServiceDescriptor(),
                        GossipGrpc.getServiceDescriptor(),
                        ServerFeaturesGrpc.getServiceDescriptor(),
                        StreamsGrpc.getServiceDescriptor(),
                        StreamsServiceGrpc.getServiceDescriptor(),
                        PersistentSubscriptionsGrpc.getServiceDescriptor())
                .map(ServiceDescriptor::getMethods)
                .flatMap(methods -> methods.stream().flatMap(ExpandingRequests::of));
    }

    private static Stream<Request> of(MethodDescriptor<?, ?> method) {
        String name = method.getFullMethodName();
        Descriptor type =
                ((ProtoMethodDescriptorSupplier)
                                Objects.requireNonNull(method.getSchemaDescriptor()))
                        .getMethodDescriptor()
                        .getInputType();
        return Stream.concat(
                Stream.of(new Request(name, "unknown", () -> UNKNOWN_FIELDS)),
                of(name, type, new HashSet<>()));
    }

    private static Stream<Request> of(String method, Descriptor type, Set<Descriptor> seen) {
        if (!seen.add(type)) {
            return Stream.empty();
        }
        return type.getFields().stream()
                .filter(field -> field.getType() == FieldDescriptor.Type.MESSAGE)
                .flatMap(field -> {
                    Stream<Request> within =
                            of(method, field.getMessageType(), seen)
                                    .map(inner ->
                                            new Request(
                                                    method,
                                                    field.getName() + "." + inner.field(),
                                                    () -> wrap(field, inner.message().get())));
                    return field.isRepeated()
                            ? Stream.concat(
                                    within,
                                    Stream.of(
                                            new Request(
                                                    method,
                                                    field.getName(),
                                                    () ->
                                                            repeated(
                                                                    wrap(field, ByteString.EMPTY),
                                                                    1_100))))
                            : within;
                });
    }

    private static ByteString wrap(FieldDescriptor field, ByteString value) {
        return UnknownFieldSet.newBuilder()
                .mergeLengthDelimitedField(field.getNumber(), value)
                .build()
                .toByteString();
    }

    private static ByteString repeated(ByteString field, int thousands) {
        ByteString block = ByteString.copyFrom(Collections.nCopies(1_000, field));
        return ByteString.copyFrom(
                Collections.nCopies(thousands, ByteString.copyFrom(block.toByteArray())));
    }
}
