package io.ridgeline.compatibility;

import com.google.protobuf.DescriptorProtos.FileOptions;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.Descriptors.ServiceDescriptor;
import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.MethodModel;
import java.nio.file.Path;
import java.util.Locale;

/// Describes the gRPC API: its wire format, its JSON names, and the names and options that
/// determine generated code.
final class Protos {
    private final Description description = new Description();

    /// Describes the protos of a checkout, whose generated classes are on the class path.
    static Protos of(Checkout checkout) throws IOException, ReflectiveOperationException {
        Protos protos = new Protos();
        for (Path file : Checkout.files(checkout.resolve("api/target/classes"), ".class")) {
            ClassModel type = ClassFile.of().parse(file);
            if (type.methods().stream().anyMatch(Protos::returnsFileDescriptor)) {
                FileDescriptor proto =
                        (FileDescriptor)
                                Class.forName(type.thisClass().asInternalName().replace('/', '.'))
                                        .getMethod("getDescriptor")
                                        .invoke(null);
                protos.add(proto);
            }
        }
        return protos;
    }

    private static boolean returnsFileDescriptor(MethodModel method) {
        return method.methodName().equalsString("getDescriptor")
                && method.methodType().equalsString("()" + FileDescriptor.class.descriptorString());
    }

    Description description() {
        return description;
    }

    void add(FileDescriptor file) {
        description.promise(file.getName(), "has the package " + file.getPackage());
        FileOptions options = file.getOptions();
        options.getAllFields()
                .forEach((option, value) ->
                        description.promise(file.getName(), option.getName() + " = " + value));
        // Setting one of these for the first time renames classes, too.
        description.promise(
                file.getName(),
                "generates Java in '%s', outer class '%s', multiple files %s"
                        .formatted(
                                options.getJavaPackage(),
                                options.getJavaOuterClassname(),
                                options.getJavaMultipleFiles()));
        file.getMessageTypes().forEach(this::describe);
        file.getEnumTypes().forEach(this::describe);
        file.getServices().forEach(this::describe);
    }

    private void describe(Descriptor message) {
        String name = message.getFullName();
        description.promise(name, "message in " + message.getFile().getName());
        for (FieldDescriptor field : message.getFields()) {
            OneofDescriptor oneof = field.getRealContainingOneof();
            description.promise(
                    name,
                    "field %d is %s%s %s, JSON %s%s"
                            .formatted(
                                    field.getNumber(),
                                    label(field),
                                    type(field),
                                    field.getName(),
                                    field.getJsonName(),
                                    oneof == null ? "" : ", in oneof " + oneof.getName()));
        }
        message.getNestedTypes().forEach(this::describe);
        message.getEnumTypes().forEach(this::describe);
    }

    private static String label(FieldDescriptor field) {
        if (field.isRepeated()) {
            return field.isMapField() ? "map " : "repeated ";
        }
        return field.hasPresence() ? "optional " : "";
    }

    private static String type(FieldDescriptor field) {
        return switch (field.getJavaType()) {
            case MESSAGE -> field.getMessageType().getFullName();
            case ENUM -> field.getEnumType().getFullName();
            default -> field.getType().name().toLowerCase(Locale.ROOT);
        };
    }

    private void describe(EnumDescriptor type) {
        String name = type.getFullName();
        description.promise(name, "enum in " + type.getFile().getName());
        for (EnumValueDescriptor value : type.getValues()) {
            description.promise(name, "value " + value.getNumber() + " is " + value.getName());
        }
    }

    private void describe(ServiceDescriptor service) {
        description.promise(service.getFullName(), "service in " + service.getFile().getName());
        for (MethodDescriptor method : service.getMethods()) {
            description.promise(
                    service.getFullName(),
                    "rpc %s(%s%s) returns (%s%s)"
                            .formatted(
                                    method.getName(),
                                    method.isClientStreaming() ? "stream " : "",
                                    method.getInputType().getFullName(),
                                    method.isServerStreaming() ? "stream " : "",
                                    method.getOutputType().getFullName()));
        }
    }
}
