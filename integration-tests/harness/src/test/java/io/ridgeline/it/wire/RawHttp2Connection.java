package io.ridgeline.it.wire;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/// A TCP connection that sends arbitrary bytes and HTTP/2 frames.
public final class RawHttp2Connection implements AutoCloseable {
    public static final int DATA = 0;
    public static final int HEADERS = 1;
    public static final int RST_STREAM = 3;
    public static final int SETTINGS = 4;
    public static final int PING = 6;
    public static final int GO_AWAY = 7;
    public static final int WINDOW_UPDATE = 8;

    public static final int END_STREAM = 0x1;
    public static final int END_HEADERS = 0x4;
    private static final int ACKNOWLEDGED = 0x1;
    private static final int INITIAL_WINDOW_SIZE = 4;
    private static final int FIRST_WINDOW_BYTES = 65_535;
    private static final int FRAME_BYTES_MAX = 16_384;

    private final Socket socket = new Socket();

    /// Connects to a local port.
    public RawHttp2Connection(int port) throws IOException {
        socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 20_000);
        socket.setTcpNoDelay(true);
    }

    /// Sends raw bytes.
    public RawHttp2Connection send(byte[] bytes) throws IOException {
        OutputStream out = socket.getOutputStream();
        out.write(bytes);
        out.flush();
        return this;
    }

    /// Sends the connection preface of HTTP/2.
    public RawHttp2Connection preface() throws IOException {
        send("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
        return send(frame(SETTINGS, 0, 0, new byte[0]));
    }

    /// Sends the headers of a gRPC call.
    public RawHttp2Connection call(int stream, String method) throws IOException {
        return send(frame(HEADERS, END_HEADERS, stream, headers(method)));
    }

    /// Sends data for the only call of the connection, within the flow control windows.
    ///
    /// @return whether everything was sent; false if the peer ended the call or the connection
    public boolean upload(int stream, byte[] data) throws IOException {
        DataInputStream in = new DataInputStream(socket.getInputStream());
        long connectionWindow = FIRST_WINDOW_BYTES;
        long streamWindow = FIRST_WINDOW_BYTES;
        int sent = 0;
        while (sent < data.length) {
            long room = Math.min(Math.min(connectionWindow, streamWindow), FRAME_BYTES_MAX);
            if (room > 0) {
                int length = (int) Math.min(room, data.length - sent);
                send(frame(DATA, 0, stream, Arrays.copyOfRange(data, sent, sent + length)));
                sent += length;
                connectionWindow -= length;
                streamWindow -= length;
                continue;
            }
            int length = in.readUnsignedByte() << 16 | in.readUnsignedShort();
            int type = in.readUnsignedByte();
            int flags = in.readUnsignedByte();
            int on = in.readInt();
            ByteBuffer payload = ByteBuffer.wrap(in.readNBytes(length));
            switch (type) {
                case WINDOW_UPDATE -> {
                    if (on == 0) {
                        connectionWindow += payload.getInt();
                    } else {
                        streamWindow += payload.getInt();
                    }
                }
                case SETTINGS -> {
                    if ((flags & ACKNOWLEDGED) == 0) {
                        while (payload.hasRemaining()) {
                            int setting = payload.getShort();
                            int value = payload.getInt();
                            streamWindow +=
                                    setting == INITIAL_WINDOW_SIZE ? value - FIRST_WINDOW_BYTES : 0;
                        }
                        send(frame(SETTINGS, ACKNOWLEDGED, 0, new byte[0]));
                    }
                }
                case PING -> {
                    if ((flags & ACKNOWLEDGED) == 0) {
                        send(frame(PING, ACKNOWLEDGED, 0, payload.array()));
                    }
                }
                case HEADERS, RST_STREAM, GO_AWAY -> {
                    return false;
                }
                default -> {
                    // Does not affect the flow control windows.
                }
            }
        }
        return true;
    }

    /// Reads until the peer closes the connection or sends nothing for the given time.
    ///
    /// @return whether the connection was closed
    public boolean closedWithin(int millis) throws IOException {
        socket.setSoTimeout(millis);
        InputStream in = socket.getInputStream();
        byte[] sink = new byte[8_192];
        try {
            while (in.read(sink) >= 0) {
                // The contents do not matter.
            }
            return true;
        } catch (SocketTimeoutException e) {
            return false;
        } catch (IOException e) {
            return true;
        }
    }

    /// {@return a frame with the correct length}
    public static byte[] frame(int type, int flags, int stream, byte[] payload) {
        return frame(type, flags, stream, payload.length, payload);
    }

    /// {@return a frame that claims the given length}
    public static byte[] frame(int type, int flags, int stream, int length, byte[] payload) {
        return ByteBuffer.allocate(9 + payload.length)
                .put((byte) (length >>> 16))
                .put((byte) (length >>> 8))
                .put((byte) length)
                .put((byte) type)
                .put((byte) flags)
                .putInt(stream)
                .put(payload)
                .array();
    }

    /// {@return the beginning of a gRPC message that claims the given length}
    public static byte[] message(int compressed, int length, byte[] payload) {
        return ByteBuffer.allocate(5 + payload.length)
                .put((byte) compressed)
                .putInt(length)
                .put(payload)
                .array();
    }

    /// `:method POST`, `:scheme http`, path, authority, `content-type: application/grpc`, `te:
    /// trailers`; in HPACK without Huffman codes and dynamic table (RFC 7541).
    private static byte[] headers(String method) {
        ByteArrayOutputStream block = new ByteArrayOutputStream();
        block.write(0x83);
        block.write(0x86);
        block.write(0x04);
        text(block, "/" + method);
        block.write(0x01);
        text(block, "localhost");
        block.write(0x0f);
        block.write(0x10);
        text(block, "application/grpc");
        block.write(0x00);
        text(block, "te");
        text(block, "trailers");
        return block.toByteArray();
    }

    private static void text(ByteArrayOutputStream block, String text) {
        byte[] bytes = text.getBytes(StandardCharsets.US_ASCII);
        block.write(bytes.length);
        block.writeBytes(bytes);
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
