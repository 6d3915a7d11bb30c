package io.ridgeline.it.modelbased.step;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.ridgeline.api.v1.AppendRequest;
import io.ridgeline.api.v1.RetentionRule;
import io.ridgeline.api.v1.Trim;
import io.ridgeline.it.modelbased.cluster.Deployment;
import io.ridgeline.it.modelbased.expected.Event;
import io.ridgeline.it.modelbased.expected.Limits;
import io.ridgeline.it.modelbased.expected.Rule;
import io.ridgeline.it.modelbased.expected.StreamId;
import io.ridgeline.it.modelbased.front.Patience;
import java.nio.charset.StandardCharsets;
import java.util.List;

/// Damaged bytes in a log. Other replicas repair them; a single node loses that entry, and nothing
/// else.
final class DamageSteps {
    private DamageSteps() {}

    static void damageEvent(Run run) {
        if (run.shape().isReplicated()) {
            Event event =
                    run.choices()
                            .of(
                                    run.events().withSecrets(),
                                    each -> Draft.STREAMS.contains(each.stream()));
            damage(run, event.toString(), Draft.spotOf(event), true);
            return;
        }
        RetentionSteps.set(run, new Rule("lost-", false, Limits.NONE, false));
        // The model never learns of this event.
        List<Event> lost =
                new Draft(run).add(StreamId.of("lost-" + run.choices().word()), 0).events();
        run.cluster().java().append(lost, false);
        damage(run, lost.toString(), Draft.spotOf(lost.getFirst()), true);
    }

    /// Not even a single node may bring the events of a stream back.
    static void damageTombstone(Run run) {
        StreamId stream =
                run.choices().of(Draft.openStreams(run), run.events().streams()::contains);
        String id = run.choices().word().substring(1);
        Trim.Builder trim =
                Trim.newBuilder()
                        .setId(ByteString.copyFromUtf8(id))
                        .setStream(stream.name())
                        .setTombstone(Trim.Tombstone.getDefaultInstance());
        run.cluster()
                .nodes()
                .node(run.anyNode())
                .events()
                .append(
                        AppendRequest.newBuilder()
                                .setPartitionKey(stream.key())
                                .setTrim(trim)
                                .build());
        run.events().tombstone(stream);
        damage(run, "a new tombstone of " + stream, id, false);
    }

    /// Damages the record that has raised a limit. The rules before it would delete events.
    static void damageRules(Run run) {
        StreamId stream = run.choices().of(Draft.openStreams(run));
        RetentionSteps.ensureRunning(run);
        long count = run.choices().between(1 << 28, 1 << 29);
        RetentionSteps.set(run, new Rule(stream.name(), true, new Limits(1, 0), true));
        RetentionSteps.awaitSweep(run);
        RetentionSteps.set(run, new Rule(stream.name(), true, new Limits(count, 0), true));
        new Draft(run).add(stream).add(stream).commit();
        damage(
                run,
                "the rules",
                RetentionRule.newBuilder()
                        .setMaxCount(count)
                        .build()
                        .toByteString()
                        .toString(StandardCharsets.ISO_8859_1),
                true);
        if (!run.shape().isReplicated()) {
            run.retention().rules().forEach(rule -> RetentionSteps.set(run, rule));
        }
    }

    /// @param isLoss whether a single node loses the entry. If it can put the entry back, it need
    ///   not pause retention
    private static void damage(Run run, String subject, String text, boolean isLoss) {
        Deployment cluster = run.cluster();
        int number = run.anyNode();
        // Damage at the very end of a log looks like a write that was never acknowledged.
        RetentionSteps.awaitSweep(run);
        // A read waits until the node has all entries.
        cluster.http(number).readAll();
        run.note("damage " + subject + " on node " + number);
        cluster.endSession();
        cluster.kill(List.of(number));
        cluster.storages().damage(number, text);
        if (!run.shape().isReplicated()) {
            // A start does not read old entries.
            assertThat(cluster.nodes().launcher(number).repairStorage())
                    .matches(outcome -> outcome.exit() == 0);
        }
        cluster.start(List.of(number));
        if (run.shape().isReplicated()) {
            Patience.eventually(() ->
                    assertThat(cluster.cli().attempt("partition", "verify", "--all"))
                            .matches(outcome -> outcome.exit() == 0));
        } else {
            if (isLoss || isRetentionPaused(run)) {
                run.retention().setPaused(true);
            }
            run.backups().forgetMoments();
            // The node has paused them if the damage was in their partition.
            run.model().groups().forEach(group -> GroupSteps.setPaused(run, group, true));
        }
    }

    private static boolean isRetentionPaused(Run run) {
        return run.client().retention().doubts().stream()
                .anyMatch(doubt -> doubt.startsWith("retention is paused"));
    }
}
