package io.ridgeline.cli.group;

import io.ridgeline.admin.GroupText;
import io.ridgeline.admin.json.GroupJson;
import io.ridgeline.cli.command.Converters;
import io.ridgeline.cli.command.DurationConverter;
import io.ridgeline.cli.command.Prefix;
import io.ridgeline.cli.command.StartValue;
import io.ridgeline.cli.command.TimeOptions;
import io.ridgeline.cli.events.SourceOptions;
import io.ridgeline.cli.output.TerminalText;
import io.ridgeline.client.ErrorCode;
import io.ridgeline.client.Group;
import io.ridgeline.client.GroupAffinity;
import io.ridgeline.client.GroupChange;
import io.ridgeline.client.GroupStart;
import io.ridgeline.client.GroupStatus;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.RidgelineException;
import io.ridgeline.client.Source;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "create",
        description = "Create a group, or change how an existing one retries.",
        footer = {
            "",
            "Without a source, the group gets all events. --partition is refused, since a partition ends when it is split.",
            "",
            "The command is safe to repeat. An existing group keeps its place, and its mode, source and filter cannot change."
        })
final class CreateCommand extends GroupSubcommand {
    private static final Duration BACKOFF_MAX = Duration.ofSeconds(30);

    @Option(
            names = "--mode",
            paramLabel = "shared|exclusive|by-event",
            description =
                    "shared: each stream goes to one member at a time. exclusive (default): one member gets all events, in the cluster order. by-event: a work queue, in which each event is handled and parked by itself.")
    @Nullable String mode;

    @Option(
            names = "--affinity",
            paramLabel = "none|stream|all",
            description = "For by-event: the events that stay with one member (none).")
    @Nullable String affinity;

    @Mixin SourceOptions source = new SourceOptions();

    @Option(
            names = "--prefix",
            paramLabel = "PREFIX",
            converter = Converters.Prefixes.class,
            description = "Only streams with this prefix; can be repeated for alternatives.")
    List<Prefix> prefixes = List.of();

    @Option(
            names = "--from",
            paramLabel = StartValue.LABEL,
            converter = StartValue.Converter.class,
            description =
                    "Begin with the oldest event (default), with new ones, after a position, or at a commit time.")
    @Nullable StartValue from;

    @Option(
            names = "--from-checkpoint",
            paramLabel = "CHECKPOINT",
            converter = Converters.Checkpoint.class,
            description = "Continue where 'subscribe --all --ordered' has stopped.")
    @Nullable String checkpoint;

    @Option(
            names = "--after-ordinal",
            paramLabel = "ORDINAL",
            converter = Converters.Ordinal.class,
            description = "Begin with the event that follows this ordinal.")
    @Nullable Long ordinal;

    @Mixin TimeOptions times = new TimeOptions();

    @Option(
            names = "--attempts",
            paramLabel = "N",
            description = "The failures of an event after which its stream is parked (8).")
    @Nullable Integer attempts;

    @Option(
            names = "--backoff",
            paramLabel = "DURATION",
            converter = DurationConverter.class,
            description = "The pause after the first failure, which doubles up to 30s (100ms).")
    @Nullable Duration backoff;

    @Option(
            names = "--max-parked",
            paramLabel = "N",
            description =
                    "The parked streams at which the group stops (1000 if it is shared, otherwise 1). With --mode by-event, the parked events (100000).")
    @Nullable Integer maxParked;

    @Override
    public Integer call() {
        List<Consumer<Group>> settings = new ArrayList<>();
        addDefinition(settings);
        addRetries(settings);
        Optional<GroupStart> start = start();
        try (RidgelineClient client = connect()) {
            boolean isNew = !exists(client);
            Group group = client.group(name);
            settings.forEach(setting -> setting.accept(group));
            start.ifPresent(group::from);
            GroupChange change = group.create();
            if (!isNew && start.isPresent()) {
                terminal()
                        .warn(
                                "START_IGNORED",
                                "group %s exists, and keeps its place; 'ridgeline group reset' moves it"
                                        .formatted(name));
            }
            report(change, isNew && change.isChanged());
        }
        return 0;
    }

    private void report(GroupChange change, boolean isCreated) {
        GroupStatus group = change.status();
        String label = isCreated ? "created" : "changed";
        print(
                change.isChanged() ? label : "unchanged",
                TerminalText.escapeLine(
                        "%s group %s for %s"
                                .formatted(
                                        GroupJson.mode(group), name, GroupText.selection(group))),
                GroupJson.summary(group)
                        .put("created", isCreated)
                        .put("changed", change.isChanged()));
    }

    private boolean exists(RidgelineClient client) {
        try {
            GroupStatus _ = client.groups().status(name);
            return true;
        } catch (RidgelineException e) {
            if (e.code() != ErrorCode.NOT_FOUND) {
                throw e;
            }
            return false;
        }
    }

    private void addDefinition(List<Consumer<Group>> settings) {
        if (affinity != null && !isByEvent()) {
            throw usage("--affinity needs --mode by-event");
        }
        if (mode != null) {
            settings.add(
                    switch (mode) {
                        case "shared" -> Group::shared;
                        case "exclusive" -> Group::exclusive;
                        case "by-event" -> byEvent();
                        default ->
                                throw usage(
                                        "--mode must be shared, exclusive or by-event: '"
                                                + mode
                                                + "'");
                    });
        }
        if (spec.commandLine().getParseResult().hasMatchedOption("--partition")) {
            throw usage(
                    "a group cannot have --partition, since a partition ends when it is split; use --all, --partition-key or --stream");
        }
        if (source.hasSource()) {
            Source what = source.source();
            if (what.equals(Source.stream("")) || what.equals(Source.key(""))) {
                throw usage("--stream and --partition-key must not be empty");
            }
            settings.add(group -> group.source(what));
        }
        List<String> beginnings = prefixes.stream().map(Prefix::shortest).toList();
        if (!beginnings.contains("")) {
            settings.add(group -> beginnings.forEach(group::streamPrefix));
        }
        settings.add(group -> source.types().forEach(group::type));
        settings.add(group -> source.tags().forEach(tag -> group.tag(tag.key(), tag.value())));
        if (source.wantsErasureNotices()) {
            settings.add(Group::erasureNotices);
        }
    }

    private boolean isByEvent() {
        return "by-event".equals(mode);
    }

    private Consumer<Group> byEvent() {
        GroupAffinity wanted =
                switch (affinity == null ? "none" : affinity) {
                    case "none" -> GroupAffinity.NONE;
                    case "stream" -> GroupAffinity.STREAM;
                    case "all" -> GroupAffinity.ALL;
                    default ->
                            throw usage(
                                    "--affinity must be none, stream or all: '" + affinity + "'");
                };
        return group -> group.byEvent(wanted);
    }

    private void addRetries(List<Consumer<Group>> settings) {
        if (attempts != null) {
            int count = within("--attempts", attempts, 1_000_000);
            settings.add(group -> group.attempts(count));
        }
        if (maxParked != null) {
            int streams = within("--max-parked", maxParked, isByEvent() ? 100_000 : 1_000);
            settings.add(group -> group.parkedMax(streams));
        }
        Duration pause = backoff;
        if (pause != null) {
            if (pause.compareTo(BACKOFF_MAX) > 0) {
                throw usage("--backoff must be at most 30s; a number without a unit means seconds");
            }
            settings.add(group -> group.backoff(pause));
        }
    }

    private Optional<GroupStart> start() {
        if (Stream.of(from, checkpoint, ordinal).filter(Objects::nonNull).count() > 1) {
            throw usage("--from, --from-checkpoint and --after-ordinal exclude each other");
        } else if (checkpoint != null) {
            return Optional.of(GroupStart.atCheckpoint(checkpoint));
        } else if (ordinal != null) {
            return Optional.of(GroupStart.afterOrdinal(ordinal));
        }
        return Optional.ofNullable(from).map(value -> value.resolve("--from", times, terminal()));
    }
}
