package io.ridgeline.client.process;

import io.ridgeline.api.forms.ProcessNames;
import io.ridgeline.client.ErrorCode;
import io.ridgeline.client.GroupStatus;
import io.ridgeline.client.ParkedStream;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.RidgelineException;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;

/// Names and inspects the consumer groups of a process.
record ProcessGroups(RidgelineClient client, String process) {
    private static final String MEMBER_PREFIX = "release ";
    private static final int PARKED_MAX = 1_000;

    String router(int generation) {
        return new ProcessNames(process).router(generation);
    }

    String decisions() {
        return new ProcessNames(process).decisions();
    }

    String handlers() {
        return new ProcessNames(process).handlers();
    }

    /// {@return the beginning of the names under which a release joins}
    static String memberName(Release release) {
        return MEMBER_PREFIX + release.id();
    }

    /// {@return whether a group has a member of Ridgeline 0.5, which registers nothing}
    static boolean hasUnregisteredMember(GroupStatus group) {
        return group.members().stream().anyMatch(it -> !it.name().startsWith(MEMBER_PREFIX));
    }

    Optional<GroupStatus> status(String group) {
        try {
            return Optional.of(client.groups().status(group));
        } catch (RidgelineException e) {
            if (e.code() != ErrorCode.NOT_FOUND) {
                throw e;
            }
            return Optional.empty();
        }
    }

    /// {@return the generations of the router that have a group}
    NavigableSet<Integer> routerGenerations() {
        NavigableSet<Integer> found = new TreeSet<>();
        ProcessNames names = new ProcessNames(process);
        client.groups().list().forEach(it -> names.generationOf(it.name()).ifPresent(found::add));
        return found;
    }

    /// {@return the members of all three groups} A release leaves one of them to hand over.
    List<GroupStatus.Member> members(int generation) {
        return Stream.of(router(generation), decisions(), handlers())
                .flatMap(group -> status(group).stream())
                .flatMap(status -> status.members().stream())
                .toList();
    }

    /// {@return the ordinal up to which a group has left no event behind; −1 for none}
    long handledUntil(GroupStatus group) {
        List<ParkedStream> parked = client.groups().parked(group.name(), "", PARKED_MAX).streams();
        return parked.stream()
                .mapToLong(it -> it.ordinal() - 1)
                .reduce(group.checkpoint(), Math::min);
    }
}
