package io.ridgeline.cli.group;

import io.ridgeline.admin.json.JsonFields;
import io.ridgeline.cli.command.DurationConverter;
import io.ridgeline.cli.output.UserError;
import io.ridgeline.cli.webhook.Answer;
import io.ridgeline.cli.webhook.Receiver;
import io.ridgeline.cli.webhook.ReceiverBackoff;
import io.ridgeline.cli.webhook.ReceiverUrl;
import io.ridgeline.cli.webhook.RetrySchedule;
import io.ridgeline.cli.webhook.SigningSecrets;
import io.ridgeline.cli.webhook.WebhookMessage;
import io.ridgeline.client.Delivery;
import io.ridgeline.client.Group;
import io.ridgeline.client.GroupHandler;
import io.ridgeline.client.GroupHandler.RequeueException;
import io.ridgeline.client.GroupHandler.RetryAfterException;
import io.ridgeline.client.GroupMember;
import io.ridgeline.client.GroupStatus;
import io.ridgeline.client.RecordedEvent;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "forward",
        description = "Join an existing group, and send its events to a URL as signed webhooks.",
        footer = {
            "",
            "Each request is a POST of CloudEvents in JSON, signed according to Standard Webhooks. A status of 2xx acknowledges it.",
            "",
            "After 429, 502, 503, 504 or a failed connection, the member waits, honours Retry-After, and uses up no attempts. 410 ends the member. After any other status, or a timeout, the event is retried for about a day, unless the group has its own --attempts or --backoff, and then its stream is parked. A batch that fails is sent again event by event. Redirects are not followed.",
            "",
            "After SIGINT or SIGTERM, running requests have 20 seconds to finish."
        })
final class ForwardCommand extends MemberCommand {
    /// The longest time for which a waiting member keeps its events. Giving them back lets
    /// erasures, pauses, handovers and signals take effect during an outage.
    private static final Duration HOLD_TIME = Duration.ofSeconds(1);

    @Option(
            names = "--url",
            required = true,
            paramLabel = "URL",
            description = "The receiver. A user and password in it are sent as a basic login.")
    String url = "";

    @Option(
            names = "--secret-file",
            required = true,
            paramLabel = "FILE",
            description =
                    "The signing secrets, one on each line: whsec_ and at least 24 bytes in Base64. Changes take effect with the next request.")
    Path secretFile = Path.of("");

    @Option(
            names = "--batch",
            paramLabel = "N",
            description = "Send arrays of up to this many events. The last one can exceed --count.")
    @Nullable Integer batch;

    @Option(
            names = "--request-timeout",
            paramLabel = "DURATION",
            converter = DurationConverter.class,
            description = "The time that the receiver has for an answer (15s).")
    Duration requestTimeout = Duration.ofSeconds(15);

    @Option(
            names = "--receiver-ca",
            paramLabel = "FILE",
            description = "Trust only a receiver with a certificate of this authority, in PEM.")
    @Nullable Path authority;

    private final ReceiverBackoff backoff = new ReceiverBackoff(System::nanoTime);
    private @Nullable Receiver receiver;

    @Override
    void prepare() throws IOException {
        if (batch != null) {
            within("--batch", batch, 4_096);
        }
        if (secretFile.toString().startsWith(SigningSecrets.PREFIX)
                && !secretFile.toFile().exists()) {
            // The usual error would print the secret.
            throw usage("--secret-file takes the name of a file, not the secret itself");
        }
        ReceiverUrl target;
        try {
            target = ReceiverUrl.parse(url);
        } catch (IllegalArgumentException e) {
            throw usage("--url " + e.getMessage());
        }
        SigningSecrets secrets =
                new SigningSecrets(secretFile, problem -> terminal().warn("SECRET_FILE", problem));
        receiver = new Receiver(target, secrets, requestTimeout, authority);
    }

    @Override
    GroupMember start(Group group, GroupStatus status) {
        RetrySchedule schedule = new RetrySchedule(status.backoff());
        GroupHandler.Batches handler =
                (events, delivery) ->
                        handle(events.size(), () -> forward(events, schedule, delivery));
        return batch == null
                ? group.start((event, delivery) -> handler.onEvents(List.of(event), delivery))
                : group.batchEvents(batch).startBatches(handler);
    }

    private void forward(List<RecordedEvent> events, RetrySchedule schedule, Delivery delivery)
            throws EventFailedException, RequeueException, InterruptedException {
        if (!backoff.await(HOLD_TIME)) {
            throw new RequeueException();
        }
        Receiver to = Objects.requireNonNull(receiver);
        Answer answer =
                to.send(
                        batch == null
                                ? WebhookMessage.of(events.getFirst())
                                : WebhookMessage.ofBatch(events));
        switch (answer.kind()) {
            case ACCEPTED -> {
                if (backoff.reset()) {
                    terminal().note(to + " accepts events again");
                }
            }
            case BUSY -> throw pause(to, answer);
            case UNREACHABLE -> {
                // A batch may be too large or too slow for a receiver that is up.
                if (events.size() > 1) {
                    throw failure(events, answer);
                }
                throw pause(to, answer);
            }
            case REJECTED -> {
                backoff.reset();
                EventFailedException failure = failure(events, answer);
                // A rejected batch is split at once, unless the receiver asks for time.
                if (events.size() > 1 && answer.retryAfter() == null) {
                    throw failure;
                }
                throw new RetryAfterException(
                        schedule.after(delivery.attempt(), answer.retryAfter()), failure);
            }
            case GONE ->
                    throw new UserError(
                            "RECEIVER_GONE",
                            "%s wants no more events: %s; change --url, or delete the group"
                                    .formatted(to, answer.text()),
                            Map.of());
        }
    }

    private RequeueException pause(Receiver to, Answer answer) {
        if (backoff.pause(answer.retryAfter())) {
            terminal()
                    .warn(
                            "RECEIVER_UNAVAILABLE",
                            "waiting for %s, which uses up no attempts: %s"
                                    .formatted(to, answer.text()));
        }
        return new RequeueException();
    }

    private EventFailedException failure(List<RecordedEvent> events, Answer answer) {
        if (events.size() > 1) {
            terminal()
                    .warn(
                            "BATCH_FAILED",
                            "a batch of %d events has failed, and is sent event by event: %s"
                                    .formatted(events.size(), answer.text()));
        }
        return new EventFailedException(
                "WEBHOOK_FAILED", "has failed: " + answer.text(), answer.text());
    }

    @Override
    void onLeft(long handledEvents) {
        print(
                "forwarded",
                "%d event%s to %s"
                        .formatted(handledEvents, handledEvents == 1 ? "" : "s", receiver),
                new JsonFields().put("group", name).put("events", handledEvents));
    }
}
