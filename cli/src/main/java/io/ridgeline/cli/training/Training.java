package io.ridgeline.cli.training;

import io.ridgeline.admin.Admin;
import io.ridgeline.client.ErrorCode;
import io.ridgeline.client.GroupMember;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.RidgelineException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Collections;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/// Uses every front of the node `n1`, which is first a follower of `n2` and then the coordinator.
/// The JVM postpones the optimization of methods that were not hot in training, so each front gets
/// many callers and a single one (decision 13).
public final class Training {
    private static final int CALLERS = 16;
    private static final int FAILURES_MAX = 5;
    private static final int OLD_STREAM_EVENTS = 12;

    /// The limit for each request.
    static final Duration TIMEOUT = Duration.ofMinutes(1);

    private static final Duration SHORT = Duration.ofMillis(500);
    private static final Duration LONG = Duration.ofSeconds(2);

    private Training() {}

    /// Takes the folder of `cluster init`, and the addresses of `n1` for gRPC and for HTTP.
    public static void main(String[] arguments)
            throws IOException, GeneralSecurityException, InterruptedException, ExecutionException {
        Path authority = Path.of(arguments[0], "ca.pem");
        String token = Files.readString(Path.of(arguments[0], "admin.token")).strip();
        String server = arguments[1];
        try (RidgelineClient client =
                RidgelineClient.builder()
                        .servers(server)
                        .tls(authority)
                        .token(token)
                        .timeout(TIMEOUT)
                        .build()) {
            JavaCalls java = new JavaCalls(client);
            KurrentDbCalls kurrentDb = new KurrentDbCalls(server, authority, token);
            PlainCalls plain = new PlainCalls(server, arguments[2], authority, token);

            OldStreams old = new OldStreams(client);
            transferAll(client, "n2");
            for (int version = 0; version < OLD_STREAM_EVENTS; version++) {
                repeat(1, Duration.ZERO, old::extendAll);
            }
            repeat(CALLERS, LONG, java::appendMany);
            try (GroupMember _ =
                    client.group("training").streamPrefix(JavaCalls.COMMANDS).start(_ -> {})) {
                repeat(1, SHORT, java::command);
                repeat(1, SHORT, kurrentDb::command);
                transferAll(client, "n1");
                repeat(1, SHORT, old::eraseOne);
                repeat(CALLERS, LONG, java::command);
            }
            repeat(CALLERS, LONG, java::appendMany);
            repeat(1, LONG, java::command);
            repeat(CALLERS, LONG.multipliedBy(2), kurrentDb::command);
            repeat(1, SHORT, kurrentDb::command);
            repeat(CALLERS, LONG, plain::grpcCommand);
            repeat(CALLERS, LONG, plain::httpCommand);
            repeat(1, SHORT, java::replay);
            repeat(1, Duration.ZERO, old::extendSome);
            repeat(2, LONG, old::loadOne);
        }
        // The threads of the other clients would keep the process alive.
        System.exit(0);
    }

    private static void transferAll(RidgelineClient client, String node) {
        for (int partition : client.lineage().partitions()) {
            try {
                Admin.of(client).transfer(partition, node);
            } catch (RidgelineException e) {
                // It is refused if that node coordinates already, or is too busy. The run is still
                // of use.
                if (e.code() != ErrorCode.COMMAND_REFUSED) {
                    throw e;
                }
            }
        }
    }

    /// A request to a store.
    private interface Call {
        void run() throws IOException;
    }

    /// A starved machine may fail some calls.
    ///
    /// @throws ExecutionException if a caller has had no success at all
    private static void repeat(int callers, Duration duration, Call call)
            throws InterruptedException, ExecutionException {
        long end = System.nanoTime() + duration.toNanos();
        Callable<Boolean> caller =
                () -> {
                    int failures = 0;
                    for (boolean hasSucceeded = false;
                            !hasSucceeded || System.nanoTime() - end < 0; ) {
                        try {
                            call.run();
                            hasSucceeded = true;
                        } catch (IOException | RuntimeException e) {
                            if (!hasSucceeded && ++failures == FAILURES_MAX) {
                                throw e;
                            }
                            Thread.sleep(SHORT);
                        }
                    }
                    return true;
                };
        try (ExecutorService threads = Executors.newFixedThreadPool(callers)) {
            for (Future<Boolean> each : threads.invokeAll(Collections.nCopies(callers, caller))) {
                each.get();
            }
        }
    }
}
