package io.ridgeline.benchmarks.comparison;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.epoll.EpollEventLoopGroup;
import io.ridgeline.benchmarks.calls.GrpcConnection;
import io.ridgeline.benchmarks.calls.HttpConnection;
import io.ridgeline.benchmarks.process.Processes;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// Compares single calls in each front of one node with UmaDB, with a connection for each caller.
///
/// @param umaDb its server program
/// @param seconds the length of all turns of one front for one row
/// @param warmUpSeconds the same for the warm-up of each kind of call
record CallsTable(Path root, Path folder, Path umaDb, int seconds, int warmUpSeconds) {
    private static final int TURNS = 5;
    private static final int WARM_UP_CALLERS = 16;

    private interface Call {
        Measurement measure(CallLoad load, int callers, Duration duration) throws IOException;
    }

    /// {@return the table in Markdown}
    String measure() throws IOException {
        int umaPort = Processes.freePort();
        Process peer =
                Processes.start(
                        List.of(
                                umaDb.toString(),
                                "--listen",
                                "127.0.0.1:" + umaPort,
                                "--db-path",
                                folder.resolve("uma.db").toString(),
                                "--page-cache-max-mb",
                                "2000"),
                        folder.resolve("umadb"));
        EventLoopGroup loop = new EpollEventLoopGroup(1);
        try (RidgelineCluster node = RidgelineCluster.trained(root, folder, 1, seconds)) {
            Processes.awaitReady("UmaDB", peer, () -> listens(umaPort));
            List<CallLoad> loads =
                    List.of(
                            new CallLoad(() -> new GrpcConnection.UmaDb(loop, umaPort)),
                            new CallLoad(() -> new GrpcConnection.KurrentDb(loop, node.port())),
                            new CallLoad(() -> new GrpcConnection.Ridgeline(loop, node.port())),
                            new CallLoad(() -> new HttpConnection(loop, node.managementPort())));
            for (CallLoad load : loads.subList(1, loads.size())) {
                load.append(WARM_UP_CALLERS, Duration.ofSeconds(warmUpSeconds));
                load.read(WARM_UP_CALLERS, Duration.ofSeconds(warmUpSeconds));
            }
            return "| one node | connections | UmaDB | KurrentDB's protocol | gRPC | HTTP |\n| --- | --- | --- | --- | --- | --- |\n"
                    + rows("conditional append", CallLoad::append, loads)
                    + rows("read ten events", CallLoad::read, loads)
                    + "\nThe ratios are to UmaDB. The times are the p99.\n";
        } finally {
            var _ = loop.shutdownGracefully(0, 0, TimeUnit.SECONDS);
            Processes.stop(peer);
        }
    }

    private static boolean listens(int port) {
        try (Socket _ = new Socket(InetAddress.getLoopbackAddress(), port)) {
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    private String rows(String name, Call call, List<CallLoad> loads) throws IOException {
        Duration turn = Duration.ofSeconds(seconds).dividedBy(TURNS);
        StringBuilder rows = new StringBuilder();
        for (int callers : List.of(1, WARM_UP_CALLERS, CallLoad.CALLERS_MAX)) {
            List<Measurement> medians =
                    Turns.take(
                            name + ", " + callers,
                            TURNS,
                            loads.stream()
                                    .<Turns.Side>map(load -> _ -> call.measure(load, callers, turn))
                                    .toArray(Turns.Side[]::new));
            Measurement peer = medians.getFirst();
            rows.append(
                    "| %s | %d | %,.0f/s, %.1f ms |"
                            .formatted(
                                    name, callers, peer.perSecond(), peer.latency().p99() / 1e3));
            for (Measurement ours : medians.subList(1, medians.size())) {
                rows.append(
                        " **%.2f**, %.1f ms |"
                                .formatted(
                                        ours.perSecond() / peer.perSecond(),
                                        ours.latency().p99() / 1e3));
            }
            rows.append('\n');
        }
        return rows.toString();
    }
}
