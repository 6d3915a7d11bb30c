package io.ridgeline.cli.events;

import io.ridgeline.admin.Plurals;
import io.ridgeline.admin.json.ErasureJson;
import io.ridgeline.admin.json.JsonFields;
import io.ridgeline.cli.command.Confirmation;
import io.ridgeline.cli.command.ConsentOption;
import io.ridgeline.cli.command.Converters;
import io.ridgeline.cli.command.ServerOptions;
import io.ridgeline.cli.command.Subcommand;
import io.ridgeline.cli.output.Table;
import io.ridgeline.cli.output.UserError;
import io.ridgeline.client.Erase;
import io.ridgeline.client.EraseResult;
import io.ridgeline.client.ErasureReceipt;
import io.ridgeline.client.Erasures;
import io.ridgeline.client.ErrorCode;
import io.ridgeline.client.Outcome;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.RidgelineException;
import io.ridgeline.client.Tag;
import io.ridgeline.client.projection.Projections;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "erase",
        description = "Destroy the data, metadata and tags of events on all replicas.",
        footer = {
            "",
                    "This cannot be undone. Readers get placeholders at once, and versions continue. Names of streams, keys and types stay. Earlier backups keep the content until 'ridgeline backup scrub'.",
            "",
                    "With --wait or --receipt, the exit code is 1 unless all nodes are finished, and a new search for the selection finds nothing."
        })
public final class EraseCommand extends Subcommand {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    @Option(
            names = "--stream",
            paramLabel = "S",
            description = "The events of this stream, and its metadata.")
    @Nullable String stream;

    @Option(
            names = "--key",
            paramLabel = "K",
            description = "The events of all streams under this partition key.")
    @Nullable String key;

    @Option(
            names = "--tag",
            paramLabel = "K=V",
            converter = TagConverter.class,
            description = "The events with this tag.")
    @Nullable Tag tag;

    @Option(
            names = "--event",
            paramLabel = "UUID",
            converter = Converters.Id.class,
            description = "The events with this id, under all partition keys.")
    @Nullable String event;

    @Option(
            names = "--partition-key",
            paramLabel = "K",
            description =
                    "The partition key of the stream, if it is not the stream itself; or the only key in which to look for a tag or an id.")
    @Nullable String partitionKey;

    @Option(
            names = "--receipt",
            description =
                    "Erase nothing; print how far the nodes have got with all erasures. With a selection, also search for events that are left.")
    boolean onlyReceipt;

    @Option(
            names = "--id",
            paramLabel = "ID",
            description =
                    "The id of an earlier erasure of this selection, to complete or check it and leave newer events alone; or a new one.")
    @Nullable String id;

    @Option(
            names = "--keep-snapshots",
            description =
                    "Do not erase the snapshots that Axon and Pekko keep of the affected streams.")
    boolean keepsSnapshots;

    @Option(
            names = "--wait",
            description =
                    "Wait until all nodes have destroyed the content, also those that are down, and all projections have handled it.")
    boolean waits;

    @Mixin Confirmation confirmation = new Confirmation();

    @Mixin ServerOptions.WithCertKey server = new ServerOptions.WithCertKey();

    @Override
    public Integer call() throws InterruptedException {
        long selections = Stream.of(stream, key, tag, event).filter(Objects::nonNull).count();
        if (selections > 1 || (selections == 0 && !onlyReceipt)) {
            throw usage("one of --stream, --key, --tag, --event and --receipt is needed");
        } else if (confirmation.dryRun && (waits || onlyReceipt)) {
            throw usage("a dry run has no receipt: use --dry-run without --wait and --receipt");
        } else if (id != null && (id.isEmpty() || selections == 0)) {
            throw usage("--id must not be empty, and needs the selection of its erasure");
        } else if (partitionKey != null && (key != null || selections == 0)) {
            throw usage("--partition-key goes with --stream, --tag or --event");
        } else if ("".equals(partitionKey)) {
            // An unset variable in a script must not widen the erasure.
            throw usage("--partition-key is empty");
        }
        if (id == null && !onlyReceipt && !confirmation.dryRun) {
            id = UUID.randomUUID().toString();
        }
        try (RidgelineClient client = server.connect(terminal())) {
            JsonFields json = onlyReceipt ? new JsonFields() : erase(client);
            if (confirmation.dryRun) {
                return 0;
            }
            // A receipt covers only the erasures before it, so the search comes first.
            long remaining = selections > 0 ? client.erasures().preview(selection()).events() : 0;

            ErasureReceipt receipt = awaitReceipt(client.erasures());

            if (selections > 0) {
                if (waits && remaining == 0) {
                    // A recovery can undo the erasure during a long wait.
                    remaining = client.erasures().preview(selection()).events();
                }
                json.put("remainingEvents", remaining);
            }
            if (common.json) {
                printJson(json.put("receipt", ErasureJson.receipt(receipt, remaining)));
            } else {
                print(receipt, remaining);
            }
            if (waits && remaining == 0 && receipt.isFinished()) {
                // The receipt covers only the nodes, so it is printed before this wait.
                terminal().flush();
                awaitProjections(client);
                if (selections > 0 && client.erasures().preview(selection()).events() > 0) {
                    terminal()
                            .warn(
                                    ConsentOption.INCOMPLETE,
                                    "a recovery has undone the erasure meanwhile; repeat it");
                    return 1;
                }
            }
            return (remaining == 0 && receipt.isFinished()) || !(waits || onlyReceipt) ? 0 : 1;
        }
    }

    private Erase selection() {
        Erase events =
                stream != null
                        ? Erase.stream(stream)
                        : key != null
                                ? Erase.key(key)
                                : tag != null
                                        ? Erase.tag(tag.key(), tag.value())
                                        : Erase.event(
                                                UUID.fromString(Objects.requireNonNull(event)));
        events = id == null ? events : events.withId(id);
        events = keepsSnapshots ? events.keepingSnapshots() : events;
        return partitionKey == null ? events : events.underKey(partitionKey);
    }

    private JsonFields erase(RidgelineClient client) {
        Erasures erasures = client.erasures();
        if (confirmation.dryRun) {
            EraseResult preview = erasures.preview(selection());
            print("dry run", "would erase " + describe(preview), ErasureJson.result(preview, true));
            if (!common.json && !preview.partlyErasedStreams().isEmpty()) {
                printLine(
                        "would leave partly erased, so that their states fail to load unless the application allows that:");
                preview.partlyErasedStreams().forEach(name -> printLine("  " + name));
            }
            return new JsonFields();
        } else if (!confirmation.yes) {
            EraseResult preview = erasures.preview(selection());
            int partly = preview.partlyErasedStreams().size();
            requireConsent(
                    "erase "
                            + describe(preview)
                            + " for good"
                            + (partly == 0
                                    ? ""
                                    : ", and leave "
                                            + Plurals.counted(partly, "stream")
                                            + " partly erased"),
                    "nothing was erased");
        }
        EraseResult result;
        try {
            result = erasures.erase(selection());
        } catch (RidgelineException e) {
            throw e.outcome() == Outcome.UNKNOWN
                    ? UserError.of(
                            e,
                            e.getMessage() + "; repeat the command with --id " + id,
                            Map.of("id", String.valueOf(id)))
                    : e;
        }

        if (!common.json) {
            print("erased", describe(result), new JsonFields());
            printLine("id: " + id);
        }
        if (result.events() == 0) {
            terminal()
                    .note(
                            tag == null
                                    ? "it is erased already"
                                    : "nothing has this tag, or it is erased already");
        }
        return ErasureJson.result(result, false).put("id", String.valueOf(id));
    }

    private static String describe(EraseResult result) {
        if (result.events() == 0) {
            return "no events";
        }
        return "%s%s in %s (%s%s)"
                .formatted(
                        result.isLowerBound() ? "at least " : "",
                        Plurals.counted(result.events(), "event"),
                        Plurals.counted(result.streams(), "stream"),
                        String.join(", ", result.exampleStreams()),
                        result.streams() > result.exampleStreams().size() ? ", …" : "");
    }

    private ErasureReceipt awaitReceipt(Erasures erasures) throws InterruptedException {
        String printed = "";
        while (true) {
            ErasureReceipt receipt = erasures.receipt();
            if (!waits || !receipt.isInProgress()) {
                return receipt;
            }
            String remaining =
                    receipt.nodes().stream()
                            .filter(node -> node.state() != ErasureReceipt.State.FINISHED)
                            .map(node -> node.node() + " (" + text(node.state()) + ")")
                            .collect(Collectors.joining(", "));
            if (!common.json && !remaining.equals(printed)) {
                terminal().note("waiting for " + remaining);
                printed = remaining;
            }
            Thread.sleep(POLL_INTERVAL);
        }
    }

    private static void awaitProjections(RidgelineClient client) {
        try {
            var _ = Projections.of(client).awaitErasures(ChronoUnit.YEARS.getDuration());
        } catch (RidgelineException e) {
            throw UserError.of(
                    e,
                    "the nodes are finished, but projections may have copies%s: %s"
                            .formatted(
                                    e.code() == ErrorCode.PERMISSION_DENIED
                                            ? ", and only the role reader can wait for them"
                                            : "",
                                    e.getMessage()),
                    Map.of());
        }
    }

    private void print(ErasureReceipt receipt, long remaining) {
        printLine(
                "receipt of "
                        + receipt.time().truncatedTo(ChronoUnit.SECONDS)
                        + ", for all erasures so far:");
        Table table = new Table("node", "storage", "state", "pending partitions");
        receipt.nodes()
                .forEach(node ->
                        table.row(
                                node.node(),
                                node.storage(),
                                text(node.state()),
                                node.pendingPartitions().stream()
                                        .map(Integer::toUnsignedString)
                                        .collect(Collectors.joining(" "))));
        table.lines(terminal().outStyle()).forEach(this::printLine);
        printLine("out of reach:");
        receipt.outOfReach().forEach(place -> printLine("  " + place));
        if (remaining > 0) {
            printLine(
                    "NOT FINISHED: the selection still has %s; repeat the erasure."
                            .formatted(Plurals.counted(remaining, "event")));
        }
        if (receipt.isInProgress()) {
            printLine(
                    "Not all nodes are finished; 'ridgeline erase --receipt --wait' waits for them.");
        }
    }

    private static String text(ErasureReceipt.State state) {
        return state == ErasureReceipt.State.UNSUPPORTED
                ? "cannot erase"
                : state.name().toLowerCase(Locale.ROOT);
    }
}
