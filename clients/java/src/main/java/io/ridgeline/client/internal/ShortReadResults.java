package io.ridgeline.client.internal;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import io.grpc.MethodDescriptor.Marshaller;
import io.ridgeline.api.v1.Error;
import io.ridgeline.api.v1.ShortReadResult;
import io.ridgeline.api.v1.ShortReadsResponse;
import io.ridgeline.client.ErrorCode;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;

/// Splits a `ShortReadsResponse` into its results. Each response is copied from the connection's
/// buffers into an array of its own, so that the events of one reader do not keep those of others
/// in memory.
final class ShortReadResults implements Marshaller<List<ShortReadResults.Result>> {
    static final ShortReadResults MARSHALLER = new ShortReadResults();

    /// Enough for the fields between two responses, which bypass the buffer.
    private static final int BUFFER_BYTES = 32;

    /// The answer to the read with an id.
    record Result(long id, ShortReadAnswer answer) {}

    private ShortReadResults() {}

    @Override
    public InputStream stream(List<Result> results) {
        throw new UnsupportedOperationException("clients send no results");
    }

    @Override
    public List<Result> parse(InputStream stream) {
        CodedInputStream in = CodedInputStream.newInstance(stream, BUFFER_BYTES);
        List<Result> results = new ArrayList<>();
        try {
            for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
                if (WireFormat.getTagFieldNumber(tag) == ShortReadsResponse.RESULTS_FIELD_NUMBER) {
                    int outer = in.pushLimit(in.readRawVarint32());
                    results.add(parseResult(in));
                    in.popLimit(outer);
                } else {
                    in.skipField(tag);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return results;
    }

    private static Result parseResult(CodedInputStream in) throws IOException {
        long id = 0;
        byte[] response = null;
        Failure failure = null;
        boolean incomplete = false;
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            switch (WireFormat.getTagFieldNumber(tag)) {
                case ShortReadResult.ID_FIELD_NUMBER -> id = in.readUInt64();
                case ShortReadResult.EVENTS_FIELD_NUMBER,
                        ShortReadResult.EVENT_FIELD_NUMBER,
                        ShortReadResult.BOUNDS_FIELD_NUMBER ->
                        response = in.readByteArray();
                case ShortReadResult.ERROR_FIELD_NUMBER ->
                        failure = Failure.of(Error.parseFrom(in.readByteArray()));
                case ShortReadResult.INCOMPLETE_FIELD_NUMBER -> incomplete = in.readBool();
                default -> in.skipField(tag);
            }
        }
        if (response != null) {
            return new Result(id, new ShortReadAnswer.Response(response, !incomplete));
        }
        // A result or error of a later release is left to a call of its own, whose status explains
        // it.
        return new Result(
                id,
                failure == null || failure.code() == ErrorCode.UNRECOGNIZED
                        ? ShortReadAnswer.NOT_SHARED
                        : new ShortReadAnswer.Failed(failure));
    }
}
