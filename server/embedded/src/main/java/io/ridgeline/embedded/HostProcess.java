package io.ridgeline.embedded;

import java.io.BufferedOutputStream;
import java.io.EOFException;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;

/// A [NodeHost] in a child process, for a test kit on an older Java. It reads calls from its
/// standard input, and ends with that input or with its parent.
///
/// A call is the name of a method and an array of its arguments. The answer is the message of a
/// failure or null, and the result.
public final class HostProcess {
    private HostProcess() {}

    /// Serves calls, one at a time.
    public static void main(String[] arguments) {
        System.setOut(System.err);
        // The input is not read during a call.
        ProcessHandle.current()
                .parent()
                .ifPresent(parent -> {
                    var _ = parent.onExit().thenRun(() -> Runtime.getRuntime().halt(0));
                });
        try (ObjectOutputStream out =
                new ObjectOutputStream(
                        new BufferedOutputStream(new FileOutputStream(FileDescriptor.out)))) {
            out.flush();
            serve(new ObjectInputStream(System.in), out);
        } catch (EOFException _) {
            // The parent has ended.
        } catch (IOException | ClassNotFoundException | RuntimeException | Error e) {
            System.getLogger(HostProcess.class.getName())
                    .log(System.Logger.Level.ERROR, "the host of the nodes has failed", e);
        } finally {
            Runtime.getRuntime().halt(0);
        }
    }

    @SuppressWarnings("BanSerializableRead") // only the parent writes to this pipe
    private static void serve(ObjectInputStream in, ObjectOutputStream out)
            throws IOException, ClassNotFoundException {
        NodeHost host = new NodeHost();
        while (true) {
            String method = (String) in.readObject();
            Object[] arguments = (Object[]) in.readObject();
            String failure = null;
            Object result = null;
            try {
                result = host.apply(method, arguments);
            } catch (IllegalStateException e) {
                failure = String.valueOf(e.getMessage());
            }
            out.writeObject(failure);
            out.writeObject(result);
            out.reset();
            out.flush();
        }
    }
}
