package io.ridgeline.deployment;

import org.jspecify.annotations.Nullable;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.Label;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;

/// Lets Quarkus start a gRPC server with several event loops
/// (https://github.com/quarkusio/quarkus/issues/54810).
///
/// Each loop registers the port. Quarkus catches the failure of a loop that does so too early, but
/// not that of a loop that comes second, and then waits a minute for that loop. This widens the
/// `catch` to both.
final class GrpcPortPatch extends ClassVisitor {
    static final String CLASS = "io.quarkus.grpc.runtime.GrpcServerRecorder$GrpcServerVerticle";

    private int patched;

    GrpcPortPatch(ClassVisitor next) {
        super(Opcodes.ASM9, next);
    }

    @Override
    public MethodVisitor visitMethod(
            int access,
            String name,
            String descriptor,
            @Nullable String signature,
            String @Nullable [] exceptions) {
        return new MethodVisitor(
                api, super.visitMethod(access, name, descriptor, signature, exceptions)) {
            @Override
            public void visitTryCatchBlock(
                    Label start, Label end, Label handler, @Nullable String type) {
                if (name.startsWith("lambda$start$")
                        && Type.getInternalName(IllegalStateException.class).equals(type)) {
                    patched++;
                    super.visitTryCatchBlock(start, end, handler, type);
                    super.visitTryCatchBlock(
                            start,
                            end,
                            handler,
                            Type.getInternalName(IllegalArgumentException.class));
                } else {
                    super.visitTryCatchBlock(start, end, handler, type);
                }
            }
        };
    }

    @Override
    public void visitEnd() {
        if (patched != 1) {
            throw new IllegalStateException(
                    CLASS + " has changed; remove GrpcPortPatch if Quarkus has fixed the defect");
        }
        super.visitEnd();
    }
}
