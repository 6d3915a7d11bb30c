package io.ridgeline.console;

import io.ridgeline.admin.GroupText;
import io.ridgeline.admin.json.GroupJson;
import io.ridgeline.admin.json.JsonFields;
import io.ridgeline.api.forms.Prefixes;
import io.ridgeline.client.GroupStatus;
import io.ridgeline.client.Groups;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.projection.ProjectionVersion;
import java.util.Comparator;
import java.util.List;

/// Answers the requests about consumer groups.
final class GroupQueries {
    private static final int GROUPS_MAX = 200;
    private static final int PARKED_PER_PAGE = 50;

    private GroupQueries() {}

    /// {@return the groups with a prefix, their number, and the projections among them} If there
    /// are too many, those with parked streams or the largest lag are kept. They are sorted by
    /// name, so that rows stay in place.
    static JsonFields groups(RidgelineClient client, Parameters parameters) {
        List<GroupStatus> all =
                client.groups().list().stream()
                        .filter(group ->
                                group.name()
                                        .startsWith(
                                                Prefixes.beginningOf(parameters.text("prefix"))))
                        .toList();
        Comparator<GroupStatus> byUrgency =
                Comparator.comparingInt(GroupStatus::parkedStreams).thenComparing(GroupStatus::lag);
        return new JsonFields()
                .put(
                        "items",
                        all.stream()
                                .sorted(byUrgency.reversed())
                                .limit(GROUPS_MAX)
                                .sorted(Comparator.comparing(GroupStatus::name))
                                .map(GroupJson::summary)
                                .toList())
                .put(
                        "projections",
                        all.stream()
                                .flatMap(group -> ProjectionVersion.of(group).stream())
                                .sorted(
                                        Comparator.comparing(ProjectionVersion::name)
                                                .thenComparingInt(ProjectionVersion::version))
                                .limit(GROUPS_MAX)
                                .map(GroupJson::of)
                                .toList())
                .put("total", all.size());
    }

    /// {@return a group with its members, and a page of its parked streams}
    static JsonFields group(RidgelineClient client, Parameters parameters) {
        String name = parameters.required("group");
        GroupStatus group = client.groups().status(name);
        Groups.ParkedPage page =
                client.groups().parked(name, parameters.text("page"), PARKED_PER_PAGE);
        return GroupJson.of(group)
                .put("selects", GroupText.selection(group))
                .put("parked", page.streams(), GroupJson::of)
                .put("nextPage", page.nextPageToken());
    }
}
