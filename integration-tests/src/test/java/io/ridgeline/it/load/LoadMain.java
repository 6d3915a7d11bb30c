package io.ridgeline.it.load;

import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The main class of a load process. Arguments: a seed, the path of the journal, and the number of
/// writers.
///
/// Reads `connect PORT` from standard input whenever the node has started, and `finish` to end.
/// Writes `acked N` as acknowledgements arrive, and `lost` once all writers have lost their
/// connection. After `withhold`, one writer discards an acknowledgement and waits for the next
/// connection, as if the node had died before answering; this is confirmed with `withheld`.
///
/// Half of the writers make one call per transaction, the others pipeline many transactions in one
/// call.
public final class LoadMain {
    private final int writers;
    private @Nullable ManagedChannel channel;
    private int connections;
    private int writersDisconnected;
    private boolean isFinishing;
    private boolean isWithholding;
    private long acknowledged;

    private LoadMain(int writers) {
        this.writers = writers;
    }

    public static void main(String[] arguments) throws IOException, InterruptedException {
        long seed = Long.parseLong(arguments[0]);
        int writers = Integer.parseInt(arguments[2]);
        LoadMain load = new LoadMain(writers);
        try (RequestJournal journal = new RequestJournal(Path.of(arguments[1]))) {
            List<Thread> threads = new ArrayList<>();
            for (int number = 0; number < writers; number++) {
                RequestGenerator requests = new RequestGenerator(number, seed);
                Runnable writer =
                        number % 2 == 0
                                ? new UnaryWriter(load, requests, journal)
                                : new PipelinedWriter(load, requests, journal);
                Thread thread = new Thread(writer, "writer-" + number);
                thread.setUncaughtExceptionHandler((failed, failure) -> {
                    failure.printStackTrace();
                    Runtime.getRuntime().halt(3);
                });
                threads.add(thread);
                thread.start();
            }
            load.readCommands();
            for (Thread thread : threads) {
                thread.join();
            }
        }
        load.disconnect();
        System.out.println("finished");
    }

    private void readCommands() throws IOException {
        BufferedReader commands =
                new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line; (line = commands.readLine()) != null; ) {
            if (line.equals("finish")) {
                finish();
                return;
            } else if (line.equals("withhold")) {
                withhold();
            } else {
                connect(Integer.parseInt(line.substring("connect ".length())));
            }
        }
        // The test process has ended.
        Runtime.getRuntime().halt(4);
    }

    private synchronized void connect(int port) {
        disconnect();
        channel =
                NettyChannelBuilder.forAddress("127.0.0.1", port)
                        .usePlaintext()
                        .maxInboundMessageSize(64 << 20)
                        .build();
        writersDisconnected = 0;
        connections++;
        notifyAll();
    }

    private synchronized void disconnect() {
        if (channel != null) {
            channel.shutdownNow();
        }
    }

    private synchronized void withhold() {
        isWithholding = true;
    }

    /// {@return whether the calling writer must discard the acknowledgement that it has received}
    synchronized boolean takeWithholding() {
        if (!isWithholding) {
            return false;
        }
        isWithholding = false;
        System.out.println("withheld");
        return true;
    }

    private synchronized void finish() {
        isFinishing = true;
        notifyAll();
    }

    /// {@return whether writers should end once all their transactions are acknowledged}
    synchronized boolean isFinishing() {
        return isFinishing;
    }

    /// Waits for a connection after the one with this number.
    synchronized Connection awaitConnectionAfter(int number) throws InterruptedException {
        while (connections <= number) {
            wait();
        }
        if (channel == null) {
            throw new IllegalStateException("not connected");
        }
        return new Connection(connections, channel);
    }

    /// Called by each writer that has lost the current connection.
    synchronized void onConnectionLost() {
        writersDisconnected++;
        if (writersDisconnected == writers) {
            System.out.println("lost");
        }
    }

    synchronized void acknowledged() {
        acknowledged++;
        if (acknowledged % 10 == 0) {
            System.out.println("acked " + acknowledged);
        }
    }

    /// A connection to the node, which lasts until the node is killed.
    ///
    /// @param number from 1 on
    /// @param channel the gRPC channel
    record Connection(int number, ManagedChannel channel) {}
}
