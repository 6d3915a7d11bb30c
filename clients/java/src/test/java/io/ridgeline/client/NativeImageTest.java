package io.ridgeline.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import com.google.rpc.ErrorInfo;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Protobuf unpacks errors and prints messages by reflection, which a native executable must allow.
class NativeImageTest {
    private static final Path CONFIG =
            Path.of(
                    "src/main/resources/META-INF/native-image/io.ridgeline/ridgeline-client/reflect-config.json");

    @Test
    void errorsAndTheStatusOfGroupsAreRegistered() {
        assertThat(CONFIG)
                .content()
                .contains(
                        Stream.of(
                                        ErrorInfo.newBuilder(),
                                        io.ridgeline.api.v1.GroupStatus.newBuilder())
                                .flatMap(NativeImageTest::classesOf)
                                .map(name -> name + '"')
                                .toList());
    }

    private static Stream<String> classesOf(Message.Builder builder) {
        return Stream.concat(
                Stream.of(
                        builder.getClass().getName(),
                        builder.getDefaultInstanceForType().getClass().getName()),
                builder.getDescriptorForType().getFields().stream()
                        .filter(field -> !field.isMapField())
                        .flatMap(field ->
                                switch (field.getJavaType()) {
                                    case MESSAGE -> classesOf(builder.newBuilderForField(field));
                                    case ENUM -> Stream.of(field.getEnumType().getName());
                                    default -> Stream.empty();
                                }));
    }
}
