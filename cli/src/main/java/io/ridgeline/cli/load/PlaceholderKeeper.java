package io.ridgeline.cli.load;

import io.ridgeline.admin.Admin;
import io.ridgeline.client.Erase;
import io.ridgeline.client.EventData;
import io.ridgeline.client.EventKey;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.input.InputEvent;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// Keeps the placeholders of an export. Clients cannot append one, so each becomes an empty
/// stand-in with its id and time, which is then erased or skipped. A repeated import finishes that.
final class PlaceholderKeeper {
    private static final String TYPE = "HiddenBeforeImport";
    private static final String DATA = "{\"hiddenBeforeImport\":true}";

    private static final int PENDING_MAX = 1_000;

    private final RidgelineClient client;
    private final boolean isDryRun;
    private final List<EventKey> toErase = new ArrayList<>();
    private final List<InputEvent> toSkip = new ArrayList<>();
    private boolean mayErase;

    PlaceholderKeeper(RidgelineClient client, boolean isDryRun) {
        this.client = client;
        this.isDryRun = isDryRun;
    }

    /// {@return the event to append instead of a placeholder}
    InputEvent standIn(InputEvent line) {
        if (line.event().metadata().length == 0) {
            toSkip.add(line);
        } else {
            toErase.add(new EventKey(line.partitionKey(), line.event().id()));
            if (!mayErase) {
                // Fails before there is a stand-in that could not be erased.
                var _ = client.erasures().preview(Erase.events(toErase));
                mayErase = true;
            }
        }
        EventData empty =
                EventData.json(VersionKeeper.typeIn(line.stream(), TYPE), DATA)
                        .withId(line.event().id());
        return new InputEvent(
                line.number(),
                line.partitionKey(),
                line.stream(),
                line.event().created().map(empty::withCreated).orElse(empty),
                line.version());
    }

    static boolean isStandIn(InputEvent line) {
        return line.event().type().equals(VersionKeeper.typeIn(line.stream(), TYPE))
                && Arrays.equals(line.event().data(), DATA.getBytes(StandardCharsets.UTF_8));
    }

    boolean isFull() {
        return toErase.size() + toSkip.size() >= PENDING_MAX;
    }

    /// Turns the stand-ins so far, which must be stored, into placeholders.
    void hide() {
        if (!isDryRun) {
            // The snapshots in the export have outlived the erasure in its source.
            var _ = client.erasures().erase(Erase.events(toErase).keepingSnapshots());
            for (InputEvent line : toSkip) {
                client.get(line.event().id(), line.partitionKey())
                        .filter(stored -> !stored.isSkipped())
                        .ifPresent(stored ->
                                Admin.of(client).skip(stored, "skipped before its import"));
            }
        }
        toErase.clear();
        toSkip.clear();
    }
}
