package io.ridgeline.cli.events;

import io.ridgeline.cli.output.EventLines;
import io.ridgeline.cli.output.Terminal;
import io.ridgeline.client.RecordedEvent;

/// Prints events as JSON or for people.
public final class EventPrinter {
    private final Terminal terminal;
    private final boolean json;
    private final EventLines lines;
    private final EventFormatter text;

    public EventPrinter(Terminal terminal, boolean json) {
        this.terminal = terminal;
        this.json = json;
        terminal.keepOutputPrivate();
        this.lines = new EventLines(terminal.out());
        this.text = new EventFormatter(terminal.outStyle());
    }

    public void print(RecordedEvent event) {
        if (json) {
            lines.event(event);
        } else {
            terminal.line(text.of(event));
        }
    }

    public void flush() {
        lines.flush();
        terminal.flush();
    }
}
