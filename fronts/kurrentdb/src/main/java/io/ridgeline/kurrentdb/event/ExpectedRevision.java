package io.ridgeline.kurrentdb.event;

import io.kurrent.dbclient.proto.streams.StreamsOuterClass.AppendReq;
import io.ridgeline.api.v1.AppendCondition;
import io.ridgeline.api.v1.GetBoundsResponse;
import io.ridgeline.api.v1.StreamCondition;
import io.ridgeline.runtime.refusal.RefusedException;

/// The state in which a write expects its stream.
///
/// @param value the revision of the last event, or the negative number with which KurrentDB encodes
///   one of the constants
public record ExpectedRevision(long value) {
    private static final long NO_STREAM_VALUE = -1;
    private static final long ANY_VALUE = -2;
    private static final long STREAM_EXISTS_VALUE = -4;

    /// The stream has never had events, or all of them are deleted.
    public static final ExpectedRevision NO_STREAM = new ExpectedRevision(NO_STREAM_VALUE);

    /// No condition.
    public static final ExpectedRevision ANY = new ExpectedRevision(ANY_VALUE);

    /// The stream has an event that is not deleted.
    public static final ExpectedRevision STREAM_EXISTS = new ExpectedRevision(STREAM_EXISTS_VALUE);

    /// @throws RefusedException for another negative number
    public ExpectedRevision {
        if (value < ANY_VALUE && value != STREAM_EXISTS_VALUE) {
            throw RefusedException.invalid(
                    "expected_revision",
                    value + " is neither a revision, nor -1 (no stream), -2 (any) or -4 (exists)");
        }
    }

    /// {@return the expectation of a request of version 1} All of them have a `oneof` with these
    /// field numbers.
    ///
    /// @param field the number of the field that is set; 0 for none
    /// @throws RefusedException if none is set
    public static ExpectedRevision ofField(int field, long revision) {
        return switch (field) {
            case AppendReq.Options.REVISION_FIELD_NUMBER -> new ExpectedRevision(revision);
            case AppendReq.Options.NO_STREAM_FIELD_NUMBER -> NO_STREAM;
            case AppendReq.Options.ANY_FIELD_NUMBER -> ANY;
            case AppendReq.Options.STREAM_EXISTS_FIELD_NUMBER -> STREAM_EXISTS;
            default -> throw RefusedException.invalid("expected_revision", "is missing");
        };
    }

    /// {@return whether the value is a revision}
    public boolean isExact() {
        return value >= 0;
    }

    /// {@return the condition for the store}
    public AppendCondition toCondition(StreamName stream) {
        StreamCondition.Builder condition = StreamCondition.newBuilder().setStream(stream.name());
        if (isExact()) {
            condition.setExactVersion(value);
        } else if (equals(NO_STREAM)) {
            condition.setEmpty(StreamCondition.Empty.getDefaultInstance());
        } else if (equals(STREAM_EXISTS)) {
            condition.setNotEmpty(StreamCondition.NotEmpty.getDefaultInstance());
        } else {
            condition.setAny(StreamCondition.Any.getDefaultInstance());
        }
        return AppendCondition.newBuilder().setStream(condition).build();
    }

    /// {@return whether a stream with these bounds is as expected}
    public boolean holdsFor(GetBoundsResponse bounds) {
        if (isExact()) {
            return value == bounds.getNextVersion() - 1;
        }
        boolean isEmpty = bounds.getFirstVersion() >= bounds.getNextVersion();
        return equals(ANY) || equals(NO_STREAM) == isEmpty;
    }
}
