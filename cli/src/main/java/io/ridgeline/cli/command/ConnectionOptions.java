package io.ridgeline.cli.command;

import io.ridgeline.cli.output.Terminal;
import io.ridgeline.cli.output.UserError;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.input.SystemErrors;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// The options of every command that connects to a server, apart from the name of that for the
/// private key.
public abstract class ConnectionOptions {
    private static final String DEFAULT = "localhost:8080";

    /// Loggers that would repeat an error with a stack trace, or comment on the choice of nodes.
    /// The references keep their levels, which the JDK forgets when a logger is garbage-collected.
    private static final List<Logger> LIBRARIES =
            List.of(
                    Logger.getLogger("io.grpc"),
                    Logger.getLogger("io.netty"),
                    Logger.getLogger("io.ridgeline.client.internal.NodeSurvey"));

    @Spec(Spec.Target.MIXEE)
    CommandSpec spec = CommandSpec.create();

    @Option(
            names = "--server",
            paramLabel = "HOST:PORT[,…]",
            converter = Converters.Servers.class,
            description = "The servers (RIDGELINE_SERVER, or " + DEFAULT + ").")
    @Nullable ServerList servers;

    @Option(
            names = "--timeout",
            paramLabel = "DURATION",
            defaultValue = "10s",
            converter = DurationConverter.class,
            description =
                    "The time to wait for a node, and for each request with its retries (${DEFAULT-VALUE}).")
    public Duration timeout = Duration.ofSeconds(10);

    @Option(names = "--tls", description = "Encrypt the connection; implied by --ca and --cert.")
    boolean tls;

    @Option(
            names = "--ca",
            paramLabel = "FILE",
            description =
                    "Trust the servers with certificates of this authority, in PEM (RIDGELINE_CA).")
    @Nullable Path authority;

    @Option(
            names = "--cert",
            paramLabel = "FILE",
            description = "Log in with this client certificate, in PEM.")
    @Nullable Path certificate;

    @Option(
            names = "--token-file",
            paramLabel = "FILE",
            description =
                    "Log in with the token in this file (or in the variable RIDGELINE_TOKEN).")
    @Nullable Path tokenFile;

    /// {@return the file with the private key; null if none is given}
    abstract @Nullable Path privateKey();

    /// {@return the name of its option}
    abstract String privateKeyOption();

    /// Waits until a server accepts connections, and returns a client that survives its restart.
    public RidgelineClient connect(Terminal terminal) {
        return build(builder(terminal).failFastAtFirst(), terminal);
    }

    /// {@return the advice if no node answers}
    public String nextStep() {
        return "check that the nodes at %s run, or wait longer with --timeout"
                .formatted(addresses());
    }

    /// {@return the servers, once they are connected}
    public String addresses() {
        return servers == null ? DEFAULT : servers.addresses();
    }

    /// Like [#connect], for commands that usually follow the start of a cluster. They also wait
    /// while the proxy of a container accepts connections, only to close them.
    public RidgelineClient connectPatiently(Terminal terminal) {
        return build(builder(terminal), terminal);
    }

    private RidgelineClient.Builder builder(Terminal terminal) {
        LIBRARIES.forEach(logger -> logger.setLevel(Level.OFF));
        RidgelineClient.Builder builder =
                RidgelineClient.builder()
                        .timeout(timeout)
                        .readTimeout(timeout)
                        .userAgent("ridgeline-cli");
        secure(builder, terminal);
        return builder;
    }

    private RidgelineClient build(RidgelineClient.Builder builder, Terminal terminal) {
        ServerList list =
                servers == null
                        ? ServerList.parse(terminal.environment("RIDGELINE_SERVER", DEFAULT))
                        : servers;
        servers = list;
        RidgelineClient client;
        try {
            client = (list.tls() ? builder.tls() : builder).servers(list.addresses()).build();
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), e.getMessage(), e);
        }
        try {
            ServerWait.await(list.addresses(), timeout, terminal);
            return client;
        } catch (UserError e) {
            client.close();
            throw e;
        }
    }

    /// {@return the file, once it is known to be readable} The library would not tell why it is
    /// not.
    private Path readable(Path pem) {
        try (InputStream _ = InputFiles.open(pem)) {
            return pem;
        } catch (IOException e) {
            throw new ParameterException(
                    spec.commandLine(),
                    "cannot read the certificate or key " + SystemErrors.describe(e),
                    e);
        }
    }

    private void secure(RidgelineClient.Builder builder, Terminal terminal) {
        if (tls) {
            builder.tls();
        }
        String ca =
                authority == null ? terminal.environment("RIDGELINE_CA", "") : authority.toString();
        if (!ca.isEmpty()) {
            builder.tls(readable(Path.of(ca)));
        }
        Path key = privateKey();
        if (certificate != null) {
            builder.certificate(readable(certificate), key == null ? certificate : readable(key));
        } else if (key != null) {
            throw new ParameterException(spec.commandLine(), privateKeyOption() + " needs --cert");
        }
        Supplier<String> token =
                tokenFile == null
                        ? () -> terminal.environment("RIDGELINE_TOKEN", "")
                        : new TokenFile(tokenFile, ConnectionOptions::read);
        if (!token.get().isEmpty()) {
            builder.token(token);
        }
    }

    private static String read(Path file) {
        try {
            return InputFiles.text(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
