package io.ridgeline.storage.file.disk;

import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import org.jspecify.annotations.Nullable;

/// The system call `madvise`. A native executable must not use this class. Thread-safe.
final class Madvise {
    /// The same on Linux, macOS and the BSDs.
    private static final int MADV_WILLNEED = 3;

    /// The handle is fast only as a constant, which the fields of a record are.
    private record Call(MethodHandle handle, long pageBytes) {}

    private static final @Nullable Call CALL = link();

    private Madvise() {}

    @SuppressWarnings("restricted")
    private static @Nullable Call link() {
        try {
            Linker linker = Linker.nativeLinker();
            MethodHandle pageBytes =
                    linker.downcallHandle(
                            linker.defaultLookup().findOrThrow("getpagesize"),
                            FunctionDescriptor.of(JAVA_INT));
            return new Call(
                    linker.downcallHandle(
                            linker.defaultLookup().findOrThrow("madvise"),
                            FunctionDescriptor.of(JAVA_INT, JAVA_LONG, JAVA_LONG, JAVA_INT)),
                    (int) pageBytes.invokeExact());
        } catch (Throwable _) {
            // The system has no such function, or the JVM denies native access.
            return null;
        }
    }

    static boolean isAvailable() {
        return CALL != null;
    }

    /// Has the kernel start to read a part of a mapped file, which must stay mapped during the
    /// call.
    static void willNeed(MemorySegment range) {
        if (CALL != null) {
            long start = range.address() & -CALL.pageBytes;
            long length = range.address() + range.byteSize() - start;
            try {
                int _ = (int) CALL.handle.invokeExact(start, length, MADV_WILLNEED);
            } catch (Error e) {
                throw e;
            } catch (Throwable e) {
                throw new IllegalStateException("cannot call madvise", e);
            }
        }
    }
}
