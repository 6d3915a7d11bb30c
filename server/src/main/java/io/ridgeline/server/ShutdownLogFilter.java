package io.ridgeline.server;

import io.quarkus.logging.LoggingFilter;
import java.util.logging.Filter;
import java.util.logging.LogRecord;
import org.jspecify.annotations.Nullable;

/// Hides the errors that Quarkus logs for its startup tasks when a signal interrupts them, since
/// that is the expected way to stop a start. Also hides those for calls that arrive between the end
/// of its beans and that of its gRPC server: their clients lose the connection, and go elsewhere.
@LoggingFilter(name = "shutdown")
public final class ShutdownLogFilter implements Filter {
    private static final String TASKS = "io.quarkus.runtime.StartupContext";

    private static final String STREAMS = "io.grpc.netty.NettyServerStream";
    private static final String CALLS =
            "io.quarkus.grpc.runtime.supports.context.GrpcDuplicatedContextGrpcInterceptor";

    @Override
    public boolean isLoggable(LogRecord record) {
        return !isLateCall(record)
                && (!TASKS.equals(record.getLoggerName()) || !isInterrupt(record.getThrown()));
    }

    private static boolean isLateCall(LogRecord record) {
        boolean lacksBeans =
                record.getThrown() instanceof IllegalStateException e
                        && String.valueOf(e.getMessage())
                                .startsWith("ArC container not initialized");
        return (lacksBeans
                        || CALLS.equals(record.getLoggerName())
                        || STREAMS.equals(record.getLoggerName()))
                && NodeExit.isSignalled();
    }

    private static boolean isInterrupt(@Nullable Throwable thrown) {
        for (Throwable cause = thrown; cause != null; cause = cause.getCause()) {
            if (cause instanceof InterruptedException) {
                return true;
            }
        }
        return false;
    }
}
