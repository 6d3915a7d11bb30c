package io.ridgeline.cli.timer;

import io.ridgeline.admin.GroupText;
import io.ridgeline.admin.json.JsonFields;
import io.ridgeline.cli.command.Converters;
import io.ridgeline.cli.command.DurationConverter;
import io.ridgeline.cli.command.TimeOptions;
import io.ridgeline.cli.events.TagConverter;
import io.ridgeline.cli.output.TerminalText;
import io.ridgeline.client.EventIds;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Tag;
import io.ridgeline.client.TimerChange;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "set",
        description = "Set a timer, in place of a pending one with its name.",
        footer = {"", "Its event has the data {}. This needs the role writer."})
final class SetCommand extends TimerSubcommand {
    @Option(
            names = "--type",
            paramLabel = "T",
            required = true,
            description = "The type of its event.")
    String type = "";

    @Option(
            names = "--in",
            paramLabel = "DURATION",
            converter = DurationConverter.class,
            description = "The delay, such as 15min or 30d.")
    @Nullable Duration delay;

    @Option(
            names = "--at",
            paramLabel = "TIME",
            converter = Converters.Time.class,
            description = "The due time.")
    TimeOptions.@Nullable Value dueAt;

    @Option(
            names = "--tag",
            paramLabel = "K=V",
            converter = TagConverter.class,
            description = "A tag of its event; may be given several times.")
    List<Tag> tags = List.of();

    @Option(names = "--schema-id", paramLabel = "N", description = "The id of its event's schema.")
    int schemaId;

    @Option(
            names = "--id",
            paramLabel = "UUID",
            converter = Converters.Id.class,
            description = "The timer's id, to repeat the command safely (default: a new one).")
    @Nullable String id;

    @Mixin TimeOptions times = new TimeOptions();

    @Override
    public Integer call() {
        UUID timerId = id == null ? EventIds.next() : UUID.fromString(id);
        TimerChange timer = timer().withId(timerId).withSchemaId(schemaId);
        for (Tag tag : tags) {
            timer = timer.withTag(tag.key(), tag.value());
        }
        try (RidgelineClient client = connectForTimer()) {
            String key = partitionKey.isEmpty() ? stream : partitionKey;
            boolean isRepeat =
                    client.append(stream)
                            .partitionKey(partitionKey)
                            .timer(timer)
                            .send()
                            .isDuplicate();
            String text =
                    "timer %s of %s, with the id %s"
                            .formatted(name, GroupText.withKey(stream, key), timerId);
            print(
                    isRepeat ? "already set" : "set",
                    TerminalText.escapeLine(text),
                    new JsonFields().put("id", timerId).put("duplicate", isRepeat));
        }
        return 0;
    }

    private TimerChange timer() {
        try {
            if (delay != null && dueAt == null) {
                return TimerChange.after(name, delay, type);
            } else if (dueAt != null && delay == null) {
                return TimerChange.at(name, times.resolve("--at", dueAt, terminal()), type);
            }
        } catch (IllegalArgumentException e) {
            throw usage(String.valueOf(e.getMessage()));
        }
        throw usage("exactly one of --in and --at is needed");
    }
}
