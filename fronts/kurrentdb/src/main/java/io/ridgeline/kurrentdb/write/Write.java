package io.ridgeline.kurrentdb.write;

import io.ridgeline.api.v1.AppendRequest;
import io.ridgeline.api.v1.NewEvent;
import io.ridgeline.kurrentdb.event.ExpectedRevision;
import io.ridgeline.kurrentdb.event.StreamName;
import java.util.List;

/// A change of one stream.
///
/// @param events those to append; none for a delete
record Write(StreamName stream, ExpectedRevision expected, List<NewEvent> events) {
    /// {@return the transaction for the store}
    AppendRequest.Builder toRequest() {
        AppendRequest.Builder request =
                AppendRequest.newBuilder()
                        .setPartitionKey(stream.partitionKey())
                        .setIsDefaultKey(true)
                        .addAllEvents(events);
        return expected.equals(ExpectedRevision.ANY)
                ? request
                : request.addConditions(expected.toCondition(stream));
    }
}
