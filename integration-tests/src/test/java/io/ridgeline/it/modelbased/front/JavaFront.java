package io.ridgeline.it.modelbased.front;

import io.ridgeline.admin.Admin;
import io.ridgeline.admin.LayoutChange;
import io.ridgeline.client.Append;
import io.ridgeline.client.Erase;
import io.ridgeline.client.EventData;
import io.ridgeline.client.Expect;
import io.ridgeline.client.Group;
import io.ridgeline.client.GroupMember;
import io.ridgeline.client.GroupStart;
import io.ridgeline.client.ParkedSelection;
import io.ridgeline.client.Position;
import io.ridgeline.client.Read;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RetentionRule;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import io.ridgeline.client.Trim;
import io.ridgeline.it.modelbased.expected.Erasure;
import io.ridgeline.it.modelbased.expected.Event;
import io.ridgeline.it.modelbased.expected.GroupDefinition;
import io.ridgeline.it.modelbased.expected.Limits;
import io.ridgeline.it.modelbased.expected.Rule;
import io.ridgeline.it.modelbased.expected.ShownEvent;
import io.ridgeline.it.modelbased.expected.StreamId;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

/// The Java client, and so gRPC.
public record JavaFront(RidgelineClient client) implements Front {
    /// {@return an event of the client in the common form}
    public static ShownEvent shown(RecordedEvent event) {
        return new ShownEvent(
                new StreamId(event.partitionKey(), event.stream()),
                event.version(),
                event.id().toString(),
                event.type(),
                String.join(",", event.tagValues(Event.TAG)),
                event.dataText(),
                event.metadataText());
    }

    /// {@return the result of a read, which is made linearizable}
    public static List<ShownEvent> list(Read read) {
        try (Stream<RecordedEvent> events = read.linearizable().stream()) {
            return events.map(JavaFront::shown).toList();
        }
    }

    @Override
    public List<ShownEvent> readAll() {
        return list(client.read(Source.all()).ordered());
    }

    @Override
    public List<ShownEvent> read(StreamId stream) {
        return list(client.read(Source.stream(stream.name(), stream.key())));
    }

    @Override
    public List<ShownEvent> readTagged(String person) {
        return list(client.read(Source.all()).ordered().tag(Event.TAG, person));
    }

    @Override
    public void append(List<Event> events, boolean expectsVersion) {
        Map<String, Append> parts = new LinkedHashMap<>();
        for (Event event : events) {
            String name = event.stream().name();
            Append part =
                    parts.compute(
                            event.stream().key(),
                            (key, begun) ->
                                    begun == null
                                            ? client.append(name).partitionKey(key)
                                            : begun.stream(name));
            if (expectsVersion && event.equals(events.getFirst())) {
                part.expect(
                        event.version() == 0
                                ? Expect.noStream()
                                : Expect.version(event.version() - 1));
            }
            EventData data = EventData.json(event.type(), event.data()).withId(event.id());
            part.event(event.person().isEmpty() ? data : data.withTag(Event.TAG, event.person()));
        }
        if (parts.size() == 1) {
            parts.values().forEach(Append::send);
        } else {
            client.appendAcross(parts.values().toArray(Append[]::new)).send();
        }
    }

    @Override
    public void setMetadata(Event metadata, boolean mayDelete) {
        if (mayDelete) {
            StreamId stream = metadata.stream().subject();
            client.retention()
                    .setMetadata(stream.name(), stream.key(), metadata.data(), Expect.any());
        } else {
            append(List.of(metadata), true);
        }
    }

    @Override
    public void trim(StreamId stream, long upToVersion, long keepLast) {
        Trim trim = client.trim(stream.name()).partitionKey(stream.key());
        (keepLast % 2 == 0 ? trim.upTo(upToVersion) : trim.keepLast(keepLast)).send();
    }

    @Override
    public void tombstone(StreamId stream) {
        client.trim(stream.name()).partitionKey(stream.key()).tombstone().send();
    }

    @Override
    public void skip(int partition, Position.Place place) {
        Admin.of(client).skip(partition, place, "poison");
    }

    @Override
    public void erase(Erasure erasure) {
        client.erasures().erase(selection(erasure));
    }

    /// {@return an erasure in the client's form}
    public static Erase selection(Erasure erasure) {
        Erase erase =
                switch (erasure.kind()) {
                    case STREAM -> Erase.stream(erasure.value());
                    case KEY -> Erase.key(erasure.value());
                    case TAG -> Erase.tag(Event.TAG, erasure.value());
                    case EVENT -> Erase.event(UUID.fromString(erasure.value()));
                };
        return erasure.key().isEmpty() ? erase : erase.underKey(erasure.key());
    }

    @Override
    public boolean isErasureFinished() {
        return client.erasures().receipt().isFinished();
    }

    @Override
    public void setRule(Rule rule) {
        RetentionRule made = scopeOf(rule);
        if (rule.limits().maxCount() > 0) {
            made = made.withMaxCount(rule.limits().maxCount());
        }
        if (rule.limits().maxAgeSeconds() > 0) {
            made = made.withMaxAge(Duration.ofSeconds(rule.limits().maxAgeSeconds()));
        }
        client.retention().set(rule.ignoresGroups() ? made.ignoringGroups() : made);
    }

    @Override
    public void removeRule(Rule rule) {
        client.retention().remove(scopeOf(rule));
    }

    private static RetentionRule scopeOf(Rule rule) {
        return rule.isWholeName()
                ? RetentionRule.ofStream(rule.prefix())
                : RetentionRule.ofPrefix(rule.prefix());
    }

    /// {@return the rules that the cluster lists}
    public List<Rule> rules() {
        return client.retention().list().stream()
                .map(rule ->
                        new Rule(
                                rule.prefix(),
                                rule.isWholeName(),
                                new Limits(
                                        rule.maxCount().orElse(0),
                                        rule.maxAge().orElse(Duration.ZERO).toSeconds()),
                                rule.ignoresGroups()))
                .toList();
    }

    @Override
    public void resumeRetention() {
        client.retention().resume();
    }

    @Override
    public void createGroup(GroupDefinition group, boolean fromEnd) {
        Group made =
                client.group(group.name())
                        .source(group.key().isEmpty() ? Source.all() : Source.key(group.key()))
                        .from(start(fromEnd))
                        .attempts(GroupDefinition.ATTEMPTS);
        made =
                switch (group.mode()) {
                    case EXCLUSIVE -> made.exclusive();
                    case SHARED -> made.shared();
                    case BY_EVENT -> made.byEvent();
                };
        made = group.prefix().isEmpty() ? made : made.streamPrefix(group.prefix());
        made = group.type().isEmpty() ? made : made.type(group.type());
        (group.hasNotices() ? made.erasureNotices() : made).create();
    }

    private static GroupStart start(boolean isEnd) {
        return isEnd ? GroupStart.END : GroupStart.START;
    }

    @Override
    public Member join(GroupDefinition group, String poison) {
        List<Member.Received> received = new CopyOnWriteArrayList<>();
        GroupMember member =
                client.group(group.name())
                        .existing()
                        .listener(new GroupMember.Listener() {})
                        .start((event, delivery) -> {
                            received.add(
                                    new Member.Received(
                                            shown(event), Optional.of(delivery.isReplay())));
                            if (event.dataText().contains(poison)) {
                                throw new IOException(event.dataText());
                            }
                        });
        return new Member() {
            @Override
            public List<Received> poll() {
                return List.copyOf(received);
            }

            @Override
            public void close() {
                member.close();
            }
        };
    }

    @Override
    public void setPaused(String group, boolean isPaused) {
        if (isPaused) {
            client.groups().pause(group);
        } else {
            client.groups().resume(group);
        }
    }

    @Override
    public void reset(String group, boolean toEnd) {
        client.groups().reset(group, start(toEnd), false);
    }

    @Override
    public void unpark(GroupDefinition group, boolean skips) {
        if (skips) {
            client.groups().skip(group.name(), ParkedSelection.ALL, false);
        } else {
            client.groups().retry(group.name(), ParkedSelection.ALL);
        }
    }

    @Override
    public void deleteGroup(GroupDefinition group) {
        client.groups().delete(group.name(), false);
    }

    @Override
    public void split(int partition) {
        Admin.of(client).changeLayout(LayoutChange.split(partition));
    }

    @Override
    public void merge(int first, int second) {
        Admin.of(client).changeLayout(LayoutChange.merge(first, second));
    }

    @Override
    public void close() {
        client.close();
    }

    @Override
    public String toString() {
        return "Java";
    }
}
