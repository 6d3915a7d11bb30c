package io.ridgeline.it.kurrentdb.errors;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.ridgeline.it.process.Command;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;

/// A client that runs in a process of its own.
final class ClientProcess implements PublishedClient {
    private static final ObjectMapper JSON = new ObjectMapper();

    private final Command.Running running;

    ClientProcess(Command command) {
        running = command.readingPipe().start();
    }

    @Override
    public void begin(ClientCall call) {
        try {
            BufferedWriter input = running.process().outputWriter(UTF_8);
            input.write(JSON.writeValueAsString(call) + "\n");
            input.flush();
        } catch (IOException e) {
            throw new UncheckedIOException(running.err(), e);
        }
    }

    @Override
    public List<Answer> answers() {
        assertThat(running.process().isAlive()).as(running::err).isTrue();
        String out = running.out();
        try {
            return JSON.readerFor(Answer.class)
                    .<Answer>readValues(out.substring(0, out.lastIndexOf('\n') + 1))
                    .readAll();
        } catch (IOException e) {
            throw new UncheckedIOException(out, e);
        }
    }

    @Override
    public void close() {
        running.close();
    }
}
