package io.ridgeline.runtime.timer;

import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.runtime.access.InternalStreams;
import io.ridgeline.runtime.context.NodeContext;
import io.ridgeline.runtime.read.InternalEvent;
import io.ridgeline.runtime.read.InternalStreamReader;
import io.ridgeline.runtime.read.ReadSnapshot;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.register.Register;
import io.ridgeline.spi.event.StreamKey;
import java.nio.ByteBuffer;

/// The register `$timers`. Each record is a [Resumption], with the ordinal as a u64 in its data.
/// Thread-safe; all methods block, and throw [RefusedException].
final class Resumptions {
    private static final StreamKey KEY =
            new StreamKey(InternalStreams.TIMERS, InternalStreams.TIMERS);
    private static final String TYPE = "$timers-resumed";
    private static final Refusal UNKNOWN =
            Refusal.of(
                    ErrorCode.INDETERMINATE,
                    "it is unknown whether timers were resumed; repeat the request");

    private final Register register;

    Resumptions(NodeContext context) {
        register = new Register(context, KEY, "application/octet-stream", UNKNOWN);
    }

    Resumption read(ReadSnapshot snapshot) {
        Register.Head head = register.head(snapshot.of(KEY));
        InternalEvent last = head.last();
        return last == null
                ? Resumption.NONE
                : new Resumption(head.stored(), last.data().asReadOnlyByteBuffer().getLong());
    }

    void append(ReadSnapshot snapshot, Resumption next) {
        InternalStreamReader records = snapshot.of(KEY);
        ByteBuffer data = ByteBuffer.allocate(Long.BYTES).putLong(0, next.ordinal());
        if (!register.append(records.nextVersion(), TYPE, data, next.stamp())) {
            throw new RefusedException(Refusal.overloaded("concurrent resumptions of timers", 100));
        }
    }
}
