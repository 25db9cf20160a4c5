package io.mlog.cli;

import io.mlog.model.HostPort;
import io.mlog.protocol.FindRaftLeader;
import io.mlog.protocol.RequestCodec;
import io.mlog.protocol.ResponseCodec;
import io.mlog.protocol.RpcResponse;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.OptionalLong;
import java.util.function.Supplier;

/** Names itself as the controller, and takes its response to any other request from a supplier. */
public final class FakeController implements AutoCloseable {
    private final ServerSocket listener = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
    private final HostPort address = new HostPort("127.0.0.1", listener.getLocalPort());
    private final Supplier<RpcResponse> responses;

    public FakeController(Supplier<RpcResponse> responses) throws IOException {
        this.responses = responses;
        Thread.ofVirtual().start(this::accept);
    }

    public String address() {
        return address.toString();
    }

    private void accept() {
        try {
            while (true) {
                Socket socket = listener.accept();
                Thread.ofVirtual().start(() -> serve(socket));
            }
        } catch (IOException _) {
            // The test has closed the listener.
        }
    }

    private void serve(Socket socket) {
        try (socket) {
            var in = new DataInputStream(socket.getInputStream());
            var out = new DataOutputStream(socket.getOutputStream());
            while (RequestCodec.decode(in.readNBytes(in.readInt()))
                    instanceof RequestCodec.Accepted accepted) {
                RpcResponse response =
                        accepted.request() instanceof FindRaftLeader.Request
                                ? new FindRaftLeader.Response("node-1", address)
                                : responses.get();
                var frame = new ByteArrayOutputStream();
                ResponseCodec.encode(OptionalLong.of(accepted.id()), response, frame);
                out.writeInt(frame.size());
                frame.writeTo(out);
            }
        } catch (IOException _) {
            // The command has closed its connection.
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
    }
}
