package io.ridgeline.api.forms;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The names of the groups and streams of a process, for its runner and for the tools that show it.
///
/// @param process the name of the process
public record ProcessNames(String process) {
    private static final String DECISIONS = ".decisions";
    private static final int KEY_BYTES_MAX = 400;
    private static final Pattern ROUTER = Pattern.compile("(.+)\\.router(?:\\.([1-9][0-9]{0,8}))?");

    /// {@return the process whose decisions a group makes; empty for any other group}
    ///
    /// @param prefixes the stream prefixes of the group
    public static Optional<ProcessNames> ofDecisions(String group, List<String> prefixes) {
        return Optional.of(group)
                .filter(it -> it.endsWith(DECISIONS))
                .map(it -> new ProcessNames(it.substring(0, it.length() - DECISIONS.length())))
                .filter(it -> prefixes.equals(List.of(it.inboxPrefix())));
    }

    /// {@return whether a group has the name of the router of some process}
    public static boolean isRouter(String group) {
        return ROUTER.matcher(group).matches();
    }

    /// {@return a key, or a digest if it cannot be part of a stream's name} Keys come from the data
    /// of events, and a refused one would stop the routing for all instances.
    public static String usable(String key) {
        byte[] bytes = key.getBytes(StandardCharsets.UTF_8);
        boolean fits =
                bytes.length <= KEY_BYTES_MAX
                        && key.codePoints()
                                .map(Character::getType)
                                .noneMatch(type ->
                                        type == Character.CONTROL || type == Character.SURROGATE);
        return fits ? key : "#" + UUID.nameUUIDFromBytes(bytes);
    }

    /// {@return the group of a generation of the router}
    ///
    /// @param generation from 1
    public String router(int generation) {
        return process + ".router" + (generation == 1 ? "" : "." + generation);
    }

    /// {@return the generation of one of the router's groups; empty for any other group}
    public OptionalInt generationOf(String group) {
        Matcher name = ROUTER.matcher(group);
        return name.matches() && name.group(1).equals(process)
                ? OptionalInt.of(name.group(2) == null ? 1 : Integer.parseInt(name.group(2)))
                : OptionalInt.empty();
    }

    /// {@return the group that decides}
    public String decisions() {
        return process + DECISIONS;
    }

    /// {@return the group that calls the handlers}
    public String handlers() {
        return process + ".handlers";
    }

    /// {@return the step that a group performs: `routing`, `decision` or `handler`; empty if it
    /// does not belong to the process}
    public Optional<String> stepOf(String group) {
        if (generationOf(group).isPresent()) {
            return Optional.of("routing");
        } else if (group.equals(decisions())) {
            return Optional.of("decision");
        }
        return group.equals(handlers()) ? Optional.of("handler") : Optional.empty();
    }

    /// {@return the text before the key in the stream with an instance's events} That stream's name
    /// is also the partition key of the instance.
    public String eventsPrefix() {
        return process + "/events/";
    }

    /// {@return the text before the key in the stream with the references to an instance's inputs}
    public String inboxPrefix() {
        return process + "/inbox/";
    }

    /// {@return the key of the instance that a stream belongs to; empty for other streams}
    public Optional<String> keyOf(String stream) {
        String prefix = stream.startsWith(inboxPrefix()) ? inboxPrefix() : eventsPrefix();
        return stream.startsWith(prefix)
                ? Optional.of(stream.substring(prefix.length()))
                : Optional.empty();
    }
}
