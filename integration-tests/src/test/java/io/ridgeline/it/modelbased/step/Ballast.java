package io.ridgeline.it.modelbased.step;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.admin.Admin;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.Source;
import io.ridgeline.it.modelbased.expected.Limits;
import io.ridgeline.it.modelbased.expected.Rule;
import io.ridgeline.it.modelbased.expected.StreamId;
import io.ridgeline.it.modelbased.front.Patience;
import io.ridgeline.spi.event.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// A stream that makes segments and the index grow. Its events would slow down every comparison, so
/// the model never learns of them, and the step that has added them must trim them all.
final class Ballast {
    private static final String PREFIX = "ballast-";

    private final Run run;
    private final StreamId stream;

    /// For each version, a text that no other event has.
    private final List<String> secrets = new ArrayList<>();

    Ballast(Run run) {
        this.run = run;
        stream = StreamId.of(PREFIX + run.choices().word());
        RetentionSteps.set(run, new Rule(PREFIX, false, Limits.NONE, false));
    }

    /// Appends a transaction through node 1.
    void append(int events, int paddingBytes, int tagsPerEvent) {
        List<String> added = Stream.generate(run.choices()::word).limit(events).toList();
        run.cluster().http(1).appendBulk(stream, added, paddingBytes, tagsPerEvent);
        secrets.addAll(added);
    }

    int events() {
        return secrets.size();
    }

    String secretOf(int version) {
        return secrets.get(version);
    }

    RecordedEvent stored(int version) {
        return run.client()
                .read(Source.stream(stream.name(), stream.key()))
                .from(version)
                .linearizable()
                .first()
                .orElseThrow();
    }

    /// The trim is forced, since a group may select the stream.
    void trim() {
        run.note("force a trim of all of " + stream);
        run.client().trim(stream.name()).upTo(events() - 1L).force().send();
    }

    /// Waits until a backup would copy a trimmed event without its content.
    void awaitPurge(RecordedEvent event) {
        var cluster = Admin.of(run.client()).backups();
        Patience.eventually(() -> {
            var stored =
                    cluster.read(
                                    cluster.point(event.partition()),
                                    event.sequence(),
                                    event.sequence())
                            .getFirst();
            assertThat(
                            Transaction.parse(stored.getPayload().asReadOnlyByteBuffer())
                                    .firstEvent()
                                    .isPurged())
                    .as("whether version %d of %s is purged", event.version(), stream)
                    .isTrue();
        });
    }
}
