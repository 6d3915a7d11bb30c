package io.ridgeline.client;

import io.ridgeline.api.forms.CloudEventJson;

/// Converts stored events to the JSON format of CloudEvents 1.0, byte for byte as the HTTP API
/// returns them and `ridgeline group forward` sends them. Thread-safe.
///
/// Needs `com.fasterxml.jackson.core:jackson-core` 2.16 or later, which the client does not bring.
public final class CloudEvents {
    /// The media type of a single CloudEvent in JSON.
    public static final String MEDIA_TYPE = CloudEventJson.MEDIA_TYPE;

    /// The media type of a JSON array of CloudEvents.
    public static final String BATCH_MEDIA_TYPE = CloudEventJson.BATCH_MEDIA_TYPE;

    private CloudEvents() {}

    /// {@return an event as a CloudEvent: a JSON object in UTF-8, on one line}
    ///
    /// An event that was appended as a CloudEvent keeps its attributes. Any other has its `id`,
    /// `type` and `time`, its stream as `subject`, and `/v1/streams/` with the stream as `source`;
    /// its metadata and tags are left out. All have the strings `ridgelineordinal` and
    /// `ridgelineversion`. JSON and text are in `data`, and other bytes in `data_base64`.
    ///
    /// @param event any event, also a placeholder or a notice
    public static byte[] toJson(RecordedEvent event) {
        return new CloudEventJson(
                        event.id(),
                        event.stream(),
                        event.version(),
                        event.ordinal(),
                        event.type(),
                        event.contentType(),
                        event.data(),
                        event.metadata(),
                        event.created())
                .toBytes();
    }
}
