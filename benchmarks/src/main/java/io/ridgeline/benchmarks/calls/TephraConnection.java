package io.ridgeline.benchmarks.calls;

import com.google.protobuf.CodedInputStream;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;

/// A blocking connection to Tephra 0.4.4, for one caller. Each message is protobuf after its
/// length. Tephra's events have no id and no time, so it does less than the other stores.
public final class TephraConnection implements AutoCloseable {
    private static final int BUFFER_BYTES = 1 << 16;

    // The field numbers of requests and responses.
    private static final int APPEND = 2;
    private static final int READ = 3;
    private static final int READ_END = 4;
    private static final int HELLO = 7;
    private static final int WELCOME = 8;
    private static final int PAYLOAD = 3;

    private final Socket socket;
    private final DataInputStream in;
    private final DataOutputStream out;
    private long lastRequest;

    /// Receives the data of each event.
    public interface DataReader {
        void read(byte[] data) throws IOException;
    }

    private record Response(int kind, CodedInputStream content) {}

    public TephraConnection(int port) throws IOException {
        socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setTcpNoDelay(true);
        in = new DataInputStream(new BufferedInputStream(socket.getInputStream(), BUFFER_BYTES));
        out =
                new DataOutputStream(
                        new BufferedOutputStream(socket.getOutputStream(), BUFFER_BYTES));
        send(HELLO, new Fields().number(1, 1));
        Response _ = receive(WELCOME, WELCOME);
    }

    /// Appends events with a tag.
    public void append(String tag, List<byte[]> events) throws IOException {
        Fields request = new Fields();
        events.forEach(data -> request.message(1, event(tag, data)));
        send(APPEND, request);
        Response _ = receive(APPEND, APPEND);
    }

    /// Appends an event, unless one with the tag `checked` follows a position.
    public void appendIfUnchanged(String checked, long position, String tag, byte[] data)
            throws IOException {
        Fields condition = new Fields().message(1, query(checked)).number(2, position);
        send(APPEND, new Fields().message(1, event(tag, data)).message(2, condition));
        Response _ = receive(APPEND, APPEND);
    }

    /// Reads the events with a tag.
    ///
    /// @return the position of the last one
    public long read(String tag, DataReader reader) throws IOException {
        send(READ, new Fields().message(1, query(tag)));
        long position = 0;
        for (Response page = receive(READ, READ_END);
                page.kind == READ;
                page = receive(READ, READ_END)) {
            while (page.content.readTag() != 0) {
                position = readEvent(page.content, reader);
            }
        }
        return position;
    }

    private static long readEvent(CodedInputStream page, DataReader reader) throws IOException {
        int limit = page.pushLimit(page.readRawVarint32());
        page.readTag();
        long position = page.readUInt64();
        page.readTag();
        page.readRawVarint32();
        for (int tag = page.readTag(); tag != 0; tag = page.readTag()) {
            if (tag >> 3 == PAYLOAD) {
                reader.read(page.readByteArray());
            } else {
                String _ = page.readString();
            }
        }
        page.popLimit(limit);
        return position;
    }

    private static Fields event(String tag, byte[] data) {
        return new Fields().text(1, "Happened").text(2, tag).bytes(PAYLOAD, data);
    }

    private static Fields query(String tag) {
        return new Fields().message(2, new Fields().text(2, tag));
    }

    private void send(int kind, Fields request) throws IOException {
        byte[] frame = new Fields().number(1, ++lastRequest).message(kind, request).build();
        out.writeInt(frame.length);
        out.write(frame);
        out.flush();
    }

    private Response receive(int wanted, int alternative) throws IOException {
        byte[] frame = new byte[in.readInt()];
        in.readFully(frame);
        CodedInputStream message = CodedInputStream.newInstance(frame);
        message.readTag();
        message.readUInt64();
        int kind = message.readTag() >> 3;
        if (kind != wanted && kind != alternative) {
            throw new IOException("Tephra answered " + new String(frame, StandardCharsets.UTF_8));
        }
        message.readRawVarint32();
        return new Response(kind, message);
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
