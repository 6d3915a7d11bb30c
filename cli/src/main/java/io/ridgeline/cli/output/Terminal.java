package io.ridgeline.cli.output;

import io.ridgeline.admin.json.JsonFields;
import io.ridgeline.admin.json.JsonLines;
import io.ridgeline.spi.config.PrivateFiles;
import java.io.BufferedOutputStream;
import java.io.BufferedReader;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The input and output of a command, and the capabilities of the terminal.
public final class Terminal {
    private static final int BUFFER_BYTES = 64 * 1024;
    private static final Pattern CONFIRMED =
            Pattern.compile("\\s*(y|yes)\\s*", Pattern.CASE_INSENSITIVE);

    private final InputStream in;
    private final OutputStream out;
    private final OutputStream dataOut;
    private final PrintStream rawErr;
    private final PrintStream err;
    private final Map<String, String> environment;
    private final boolean isOfProcess;
    private final boolean inIsTerminal;
    private final boolean outIsTerminal;
    private final boolean errIsTerminal;
    private boolean json;

    /// A terminal with the given streams.
    ///
    /// @param terminals which of `in`, `out` and `err` are terminals
    public Terminal(
            InputStream in,
            OutputStream out,
            OutputStream err,
            Map<String, String> environment,
            Set<String> terminals) {
        this.in = in;
        this.isOfProcess = out instanceof StandardOutput;
        this.out = new BufferedOutputStream(out, BUFFER_BYTES);
        this.dataOut =
                terminals.contains("out") ? new TerminalText.EscapingStream(this.out) : this.out;
        this.rawErr = new PrintStream(err, true, StandardCharsets.UTF_8);
        this.err =
                new PrintStream(err, true, StandardCharsets.UTF_8) {
                    @Override
                    public void print(@Nullable String text) {
                        super.print(TerminalText.escapeStyled(String.valueOf(text), errStyle()));
                    }
                };
        this.environment = Map.copyOf(environment);
        this.inIsTerminal = terminals.contains("in");
        this.outIsTerminal = terminals.contains("out");
        this.errIsTerminal = terminals.contains("err");
    }

    /// The terminal of this process. The `ridgeline` script passes in a system property which
    /// streams are terminals, because asking the JDK would load a whole console.
    public static Terminal ofProcess() {
        return new Terminal(
                System.in,
                new StandardOutput(),
                new FileOutputStream(FileDescriptor.err),
                System.getenv(),
                Set.of(System.getProperty("ridgeline.terminal", "").split(",", -1)));
    }

    public InputStream in() {
        return in;
    }

    /// Standard output for data, which is buffered until [#flush]. Files and pipes get the exact
    /// bytes; a terminal gets control characters escaped.
    public OutputStream out() {
        return dataOut;
    }

    /// Keeps other users out of a new file to which standard output is redirected. Call it before
    /// printing events or secrets.
    public void keepOutputPrivate() {
        if (isOfProcess) {
            PrivateFiles.restrictStandardOutput();
        }
    }

    /// Standard output for the program's own text with control sequences.
    public OutputStream rawOut() {
        return out;
    }

    /// Standard error for the program's own text with control sequences.
    public PrintStream rawErr() {
        return rawErr;
    }

    /// Makes standard error a stream of JSON lines.
    public void reportAsJson(boolean wanted) {
        json = wanted;
    }

    /// Tells people something on standard error. Programs that want JSON do not get it.
    public void note(String message) {
        if (!json) {
            err.println(TerminalText.escape(message));
        }
    }

    /// Warns people and programs on standard error.
    public void warn(String code, String message) {
        err.println(
                json
                        ? new JsonFields().put("warning", code).put("message", message).toString()
                        : errStyle().warning("warning: ") + TerminalText.escape(message));
    }

    public void clearScreen() {
        write("\u001b[H\u001b[2J");
    }

    public PrintStream err() {
        return err;
    }

    /// {@return a variable of the environment, or the other value if it is unset or empty}
    public String environment(String name, String otherwise) {
        String value = environment.getOrDefault(name, "");
        return value.isEmpty() ? otherwise : value;
    }

    /// Writes a line to standard output.
    public void line(String text) {
        write(TerminalText.escapeStyled(text, outStyle()));
    }

    /// Writes a table to standard output.
    public void print(Table table) {
        table.lines(outStyle()).forEach(this::line);
    }

    /// Writes an object to standard output, as one line.
    public void json(JsonFields object) {
        JsonLines lines = new JsonLines(dataOut);
        lines.print(object);
        lines.flush();
    }

    private void write(String text) {
        try {
            out.write(text.getBytes(StandardCharsets.UTF_8));
            out.write('\n');
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public void flush() {
        try {
            dataOut.flush();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// {@return whether the user can be asked}
    public boolean canAsk() {
        return inIsTerminal && errIsTerminal;
    }

    /// Asks a question on standard error. Only `y` and `yes` confirm it.
    public boolean confirm(String question) {
        err.print(question + " [y/N] ");
        err.flush();
        try {
            String answer =
                    new BufferedReader(new InputStreamReader(in, StandardCharsets.UTF_8))
                            .readLine();
            return answer != null && CONFIRMED.matcher(answer).matches();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public boolean outIsTerminal() {
        return outIsTerminal;
    }

    boolean errIsTerminal() {
        return errIsTerminal;
    }

    /// {@return the style for standard output}
    public Style outStyle() {
        return Style.of(outIsTerminal && allowsColour());
    }

    /// {@return the style for standard error}
    public Style errStyle() {
        return Style.of(errIsTerminal && allowsColour());
    }

    private boolean allowsColour() {
        return environment("NO_COLOR", "").isEmpty() && !environment("TERM", "").equals("dumb");
    }

    /// {@return whether a variable of the environment is set, even to an empty value}
    public boolean hasVariable(String name) {
        return environment.containsKey(name);
    }
}
