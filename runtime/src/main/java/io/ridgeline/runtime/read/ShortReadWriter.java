package io.ridgeline.runtime.read;

import static io.ridgeline.api.v1.ShortReadResult.ERROR_FIELD_NUMBER;
import static io.ridgeline.api.v1.ShortReadResult.ID_FIELD_NUMBER;
import static io.ridgeline.api.v1.ShortReadResult.INCOMPLETE_FIELD_NUMBER;
import static io.ridgeline.api.v1.ShortReadsResponse.RESULTS_FIELD_NUMBER;

import com.google.protobuf.MessageLite;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.wire.ProtoOutput;

/// Writes one `ShortReadResult` into a `ShortReadsResponse`. The caller writes the fields of its
/// response in between.
public final class ShortReadWriter {
    /// Lengths from 128 bytes to 16 KiB take two bytes.
    private static final int BYTES_GUESS = 128;

    private final ProtoOutput out;
    private final int start;
    private final int result;
    private final int responseStart;
    private final int response;

    /// Begins a result.
    ///
    /// @param field the field of the result that has the response
    public ShortReadWriter(ProtoOutput out, long id, int field) {
        this.out = out;
        start = out.position();
        result = out.begin(RESULTS_FIELD_NUMBER, BYTES_GUESS);
        out.number(ID_FIELD_NUMBER, id);
        responseStart = out.position();
        response = out.begin(field, BYTES_GUESS);
    }

    /// {@return the size of the response so far}
    public int responseBytes() {
        return out.position() - response;
    }

    /// Adds the fields of a message to the response.
    public void merge(MessageLite fields) {
        out.raw(fields.toByteArray());
    }

    /// Ends the result with its response.
    public void end(boolean incomplete) {
        out.end(response, BYTES_GUESS);
        out.flag(INCOMPLETE_FIELD_NUMBER, incomplete);
        out.end(result, BYTES_GUESS);
    }

    /// Ends the result with an error instead of its response.
    public void fail(Refusal refusal) {
        out.rewind(responseStart);
        out.sized(ERROR_FIELD_NUMBER, refusal.toError().toByteArray());
        out.end(result, BYTES_GUESS);
    }

    /// Removes the result.
    public void discard() {
        out.rewind(start);
    }
}
