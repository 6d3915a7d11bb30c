package io.ridgeline.it.process;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;

/// A node in a process of its own.
record ProcessRun(Command.Running process) implements NodeRun {
    @Override
    public JsonNode awaitReady() {
        try {
            return Outcome.parse(process.awaitReady());
        } catch (RuntimeException | AssertionError e) {
            process.close();
            throw e;
        }
    }

    @Override
    public String log() {
        return process.err();
    }

    @Override
    public boolean isRunning() {
        return process.process().isAlive();
    }

    @Override
    public void kill() {
        process.close();
        process.await(Duration.ofSeconds(30));
    }

    @Override
    public Outcome terminate() {
        process.terminate();
        return process.await(Duration.ofSeconds(60));
    }

    @Override
    public String toString() {
        return process.process().info().commandLine().orElse("a process");
    }
}
