package io.ridgeline.runtime.schema;

import com.google.protobuf.ByteString;
import io.ridgeline.runtime.read.InternalEvent;
import io.ridgeline.spi.codec.ByteReader;
import io.ridgeline.spi.codec.ByteWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/// A part of the registry's stream.
///
/// @param restarts whether the events replace all that the reader has, because a recovery has
///   removed its last one
/// @param events empty if the reader has all
record RegistryPage(boolean restarts, List<InternalEvent> events) {
    /// Asks for the events after those that a node has.
    ///
    /// @param lastId the id of the event before `nextVersion`, if there is one
    /// @param isLinearizable false if any confirmed state will do
    record Request(long nextVersion, UUID lastId, boolean isLinearizable) {
        void encode(ByteWriter out) {
            out.varint(nextVersion);
            out.uuid(lastId);
            out.u8(isLinearizable ? 1 : 0);
        }

        static Request decode(ByteReader in) {
            return new Request(in.size(), in.uuid(), in.flag());
        }
    }

    void encode(ByteWriter out) {
        out.u8(restarts ? 1 : 0);
        out.varint(events.size());
        for (InternalEvent event : events) {
            out.varint(event.version());
            out.uuid(event.id());
            out.string(event.type());
            out.sized(event.data().asReadOnlyByteBuffer());
        }
    }

    static RegistryPage decode(ByteReader in) {
        boolean restarts = in.flag();
        List<InternalEvent> events = new ArrayList<>();
        for (int left = in.count(1); left > 0; left--) {
            events.add(
                    new InternalEvent(
                            in.size(),
                            in.uuid(),
                            in.string(),
                            ByteString.copyFrom(in.raw(in.count(1)))));
        }
        return new RegistryPage(restarts, events);
    }
}
