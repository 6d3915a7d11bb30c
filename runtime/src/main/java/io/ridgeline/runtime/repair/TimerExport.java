package io.ridgeline.runtime.repair;

import com.fasterxml.jackson.core.io.JsonStringEncoder;
import com.google.protobuf.ByteString;
import io.ridgeline.api.forms.Ids;
import io.ridgeline.api.forms.Micros;
import io.ridgeline.api.forms.ReservedNames;
import io.ridgeline.api.v1.RecordedEvent;
import io.ridgeline.engine.query.HiddenEvents;
import io.ridgeline.engine.timer.TimerRecord;
import io.ridgeline.engine.timer.TimerSetting;
import io.ridgeline.spi.event.Trim;
import io.ridgeline.spi.storage.Direction;
import io.ridgeline.spi.storage.LogReader;

/// Gives the pending timers of a fenced replica the form that `ridgeline import` takes.
///
/// @param lastIndex the last entry of the replica
record TimerExport(LogReader reader, long lastIndex) {
    /// {@return whether nothing in this log has ended a timer}
    boolean isPending(TimerRecord timer) {
        return reader.stream(timer.records(), timer.version() + 1, Direction.FORWARD, lastIndex, 1)
                        .isEmpty()
                && HiddenEvents.of(timer.subject(), reader, lastIndex).firstVersion(timer.subject())
                        != Trim.DELETED;
    }

    /// {@return a timer as an event of its stream, at the sequence of its record}
    static RecordedEvent asEvent(TimerRecord timer) {
        TimerSetting setting = timer.setting();
        String data =
                "{\"name\":\"%s\",\"type\":\"%s\",\"dueAt\":\"%s\"}"
                        .formatted(
                                escaped(timer.name()),
                                escaped(setting.type()),
                                Micros.toInstant(setting.dueMicros()));
        RecordedEvent.Builder event =
                RecordedEvent.newBuilder()
                        .setId(Ids.encode(timer.id()))
                        .setStream(timer.subject().stream())
                        .setPartitionKey(timer.subject().partitionKey())
                        .setPartition(timer.log().value())
                        .setSequence(timer.sequence())
                        .setType(ReservedNames.TIMER_TYPE)
                        .setData(ByteString.copyFromUtf8(data))
                        .setMetadata(ByteString.copyFrom(setting.metadata().duplicate()))
                        .setSchemaId(setting.schemaId())
                        .setCreatedMicros(setting.requestMicros());
        setting.tags()
                .forEach(tag -> event.addTagsBuilder().setKey(tag.key()).setValue(tag.value()));
        return event.build();
    }

    private static String escaped(String text) {
        return new String(JsonStringEncoder.getInstance().quoteAsString(text));
    }
}
