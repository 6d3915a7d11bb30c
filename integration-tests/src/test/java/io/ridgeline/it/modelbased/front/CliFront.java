package io.ridgeline.it.modelbased.front;

import io.ridgeline.client.Position;
import io.ridgeline.it.modelbased.expected.Erasure;
import io.ridgeline.it.modelbased.expected.Event;
import io.ridgeline.it.modelbased.expected.GroupDefinition;
import io.ridgeline.it.modelbased.expected.Limits;
import io.ridgeline.it.modelbased.expected.Rule;
import io.ridgeline.it.modelbased.expected.ShownEvent;
import io.ridgeline.it.modelbased.expected.StreamId;
import io.ridgeline.it.process.Command;
import io.ridgeline.it.process.CommandTree;
import io.ridgeline.it.process.Outcome;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/// The `ridgeline` command, which runs in this JVM.
///
/// @param folder for the files of commands
public record CliFront(String servers, Path folder) implements Front {
    /// Runs a command that needs no cluster, and must succeed. Empty arguments are left out.
    public static Outcome offline(Object... arguments) {
        return successful(execute(Stream.of(arguments)));
    }

    /// Runs a command that must succeed. Empty arguments are left out.
    public Outcome run(Object... arguments) {
        return successful(attempt(arguments));
    }

    /// Runs a command that may fail.
    public Outcome attempt(Object... arguments) {
        return execute(
                Stream.concat(
                        Stream.of(arguments),
                        Stream.of(
                                "--server=" + servers,
                                "--timeout=" + Patience.LIMIT.toSeconds() + "s")));
    }

    private static Outcome execute(Stream<Object> arguments) {
        return CommandTree.start(
                        Stream.concat(arguments, Stream.of("--json"))
                                .map(Object::toString)
                                .filter(each -> !each.isEmpty())
                                .toList())
                .await();
    }

    private static Outcome successful(Outcome outcome) {
        if (outcome.exit() != 0) {
            throw new Refused(outcome.error().path("error").asText(), outcome.toString());
        }
        return outcome;
    }

    /// {@return an argument if it is wanted, else an empty one}
    public static String when(boolean isWanted, String argument) {
        return isWanted ? argument : "";
    }

    private static String option(String name, String value) {
        return when(!value.isEmpty(), name + "=" + value);
    }

    private static String key(String key) {
        return option("--partition-key", key);
    }

    /// {@return a file with the input for the next command}
    public Path input(String text) {
        try {
            return Files.writeString(folder.resolve("input.json"), text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private List<ShownEvent> events(Object... arguments) {
        return run(arguments).lines().stream().map(JsonEvents::read).toList();
    }

    @Override
    public List<ShownEvent> readAll() {
        return events("read", "--all", "--ordered");
    }

    @Override
    public List<ShownEvent> read(StreamId stream) {
        return events("read", "--stream", stream.name(), key(stream.key()));
    }

    @Override
    public List<ShownEvent> readTagged(String person) {
        return events("read", "--all", "--ordered", "--tag", Event.TAG + "=" + person);
    }

    @Override
    public void append(List<Event> events, boolean expectsVersion) {
        Event first = events.getFirst();
        if (events.size() > 1) {
            NotOffered.unless(
                    !expectsVersion
                            && events.stream()
                                    .allMatch(event -> event.stream().equals(first.stream())));
            run("import", input(JsonEvents.write(events).toString()));
        } else {
            append(
                    first,
                    when(
                            expectsVersion,
                            "--expect="
                                    + (first.version() == 0
                                            ? "none"
                                            : Long.toString(first.version() - 1))));
        }
    }

    private void append(Event event, String option) {
        run(
                "append",
                event.stream().name(),
                key(event.stream().key()),
                "--id=" + event.id(),
                "--type=" + event.type(),
                "--data=" + event.data(),
                option("--tag=" + Event.TAG, event.person()),
                option);
    }

    @Override
    public void setMetadata(Event metadata, boolean mayDelete) {
        NotOffered.unless(!mayDelete);
        append(metadata, "");
    }

    @Override
    public void trim(StreamId stream, long upToVersion, long keepLast) {
        run(
                "trim",
                stream.name(),
                key(stream.key()),
                keepLast % 2 == 0 ? "--up-to=" + upToVersion : "--keep-last=" + keepLast,
                "--yes");
    }

    @Override
    public void tombstone(StreamId stream) {
        run("trim", stream.name(), key(stream.key()), "--tombstone", "--yes");
    }

    @Override
    public void skip(int partition, Position.Place place) {
        run(
                "event",
                "skip",
                partition + ":" + place.history() + ":" + place.sequence(),
                "--reason=poison",
                "--yes");
    }

    @Override
    public void erase(Erasure erasure) {
        Outcome outcome =
                attempt(
                        "erase",
                        "--" + erasure.kind().name().toLowerCase(Locale.ROOT),
                        when(erasure.kind() == Erasure.Kind.TAG, Event.TAG + "=") + erasure.value(),
                        key(erasure.key()),
                        "--yes");
        // Only the command refuses a name without events. The checks find any that it has missed.
        if (!(outcome.out() + outcome.err()).contains("so nothing is erased")) {
            successful(outcome);
        }
    }

    @Override
    public boolean isErasureFinished() {
        return attempt("erase", "--receipt").exit() == 0;
    }

    @Override
    public void setRule(Rule rule) {
        Limits limits = rule.limits();
        run(
                "retention",
                "set",
                scopeOf(rule),
                when(rule.isWholeName(), "--whole-name"),
                when(limits.maxCount() > 0, "--max-count=" + limits.maxCount()),
                when(limits.maxAgeSeconds() > 0, "--max-age=" + limits.maxAgeSeconds() + "s"),
                when(limits.equals(Limits.NONE), "--keep-all"),
                when(rule.ignoresGroups(), "--ignore-groups"),
                "--yes");
    }

    @Override
    public void removeRule(Rule rule) {
        run(
                "retention",
                "remove",
                scopeOf(rule),
                when(rule.isWholeName(), "--whole-name"),
                "--yes");
    }

    @Override
    public void resumeRetention() {
        run("retention", "resume");
    }

    private static String scopeOf(Rule rule) {
        return rule.prefix() + when(!rule.isWholeName(), "*");
    }

    @Override
    public void createGroup(GroupDefinition group, boolean fromEnd) {
        run(
                "group",
                "create",
                group.name(),
                when(
                        group.mode() != GroupDefinition.Mode.EXCLUSIVE,
                        "--mode=" + group.mode().text()),
                key(group.key()),
                option("--prefix", group.prefix()),
                option("--type", group.type()),
                when(group.hasNotices(), "--erasure-notices"),
                when(fromEnd, "--from=end"),
                "--attempts=" + GroupDefinition.ATTEMPTS);
    }

    /// Only a signal ends `group consume`, so it is a process of its own.
    @Override
    public Member join(GroupDefinition group, String poison) {
        String handler =
                """
                read -r event
                printf '{"replay":"%s","event":%s}\\n' "$RIDGELINE_REPLAY" "$event"
                case $event in *"$0"*) printf '%.400s' "$event" >&2; exit 1 ;; esac
                """;
        Command.Running running =
                Command.ridgeline(
                                folder,
                                "group",
                                "consume",
                                group.name(),
                                "--server=" + servers,
                                "--",
                                "sh",
                                "-c",
                                handler,
                                poison)
                        .start();
        return new Member() {
            @Override
            public List<Received> poll() {
                String out = running.out();
                return out.substring(0, out.lastIndexOf('\n') + 1)
                        .lines()
                        .map(Outcome::parse)
                        .map(line ->
                                new Received(
                                        JsonEvents.read(line.get("event")),
                                        Optional.of(line.get("replay").asBoolean())))
                        .toList();
            }

            @Override
            public void close() {
                running.terminate();
                running.await(Patience.LIMIT);
            }
        };
    }

    @Override
    public void setPaused(String group, boolean isPaused) {
        run("group", isPaused ? "pause" : "resume", group);
    }

    @Override
    public void reset(String group, boolean toEnd) {
        run("group", "reset", group, toEnd ? "--to=end" : "--to=start", "--yes");
    }

    @Override
    public void unpark(GroupDefinition group, boolean skips) {
        run("group", skips ? "skip" : "retry", group.name(), "--all", when(skips, "--yes"));
    }

    @Override
    public void deleteGroup(GroupDefinition group) {
        run("group", "delete", group.name(), "--yes");
    }

    @Override
    public void split(int partition) {
        run("partition", "split", partition);
    }

    @Override
    public void merge(int first, int second) {
        run("partition", "merge", first, second);
    }

    @Override
    public String toString() {
        return "the CLI";
    }
}
