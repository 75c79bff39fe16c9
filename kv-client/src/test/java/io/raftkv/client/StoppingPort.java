package io.raftkv.client;

import io.raftkv.common.FreePorts;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.ByteBuffer;

/** A server that stops just as the first call arrives: it closes its port and sends GOAWAY (RFC 9113, 6.8). */
final class StoppingPort implements AutoCloseable {

    /** What the GOAWAY says about the call. */
    enum Call {
        NOT_PROCESSED,
        MAY_BE_PROCESSED
    }

    private static final int PREFACE_BYTES = 24;
    private static final int HEADERS = 1;
    private static final int SETTINGS = 4;
    private static final int GOAWAY = 7;

    private final ServerSocket port = new ServerSocket(FreePorts.pick(), 1, InetAddress.getLoopbackAddress());

    StoppingPort(Call call) throws IOException {
        Thread.ofPlatform().daemon().start(() -> serve(call));
    }

    Endpoint endpoint() {
        return new Endpoint(port.getInetAddress().getHostAddress(), port.getLocalPort());
    }

    private void serve(Call call) {
        try (var connection = port.accept()) {
            port.close();
            var in = new DataInputStream(connection.getInputStream());
            var out = new DataOutputStream(connection.getOutputStream());
            send(out, SETTINGS, new byte[0]);
            int stream = awaitCall(in);
            int lastStream = call == Call.NOT_PROCESSED ? 0 : stream;
            send(out, GOAWAY, ByteBuffer.allocate(8).putInt(lastStream).array());
            connection.shutdownOutput();
            // Closing with unread bytes would reset the connection, and the client could miss the GOAWAY.
            in.transferTo(OutputStream.nullOutputStream());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the id of the call's stream. */
    private static int awaitCall(DataInputStream in) throws IOException {
        in.skipNBytes(PREFACE_BYTES);
        while (true) {
            int lengthAndType = in.readInt();
            in.skipNBytes(1); // flags
            int stream = in.readInt();
            in.skipNBytes(lengthAndType >>> 8);
            if ((lengthAndType & 0xff) == HEADERS) {
                return stream;
            }
        }
    }

    private static void send(DataOutputStream out, int type, byte[] payload) throws IOException {
        out.writeInt((payload.length << 8) | type);
        out.writeByte(0); // flags
        out.writeInt(0); // stream
        out.write(payload);
    }

    @Override
    public void close() throws IOException {
        port.close();
    }
}
