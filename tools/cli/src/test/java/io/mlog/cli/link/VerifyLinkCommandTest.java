package io.mlog.cli.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.cli.InProcess;
import io.mlog.protocol.RequestCodec;
import io.mlog.protocol.ResponseCodec;
import io.mlog.protocol.VerifyLink;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class VerifyLinkCommandTest {
    @ParameterizedTest
    @CsvSource({"0, 0, which compaction explains", "2, 1, 2 records could not be checked"})
    void theCommandSucceedsOnlyIfEveryRecordWasChecked(long undecided, int exitCode, String text)
            throws IOException {
        var response =
                new VerifyLink.Response(
                        1, 9, 5, undecided, 0, List.of(), List.of(), Optional.empty());
        StringWriter out = new StringWriter();
        try (var controller = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Thread.ofVirtual()
                    .start(() -> {
                        while (!controller.isClosed()) {
                            serve(controller, response);
                        }
                    });
            String address = "127.0.0.1:" + controller.getLocalPort();

            assertThat(InProcess.run(out, out, "link", "verify", "old", "-b", address))
                    .as(out::toString)
                    .isEqualTo(exitCode);
            assertThat(out.toString()).contains(text);
        }
    }

    private static void serve(ServerSocket controller, VerifyLink.Response response) {
        try (Socket socket = controller.accept()) {
            var in = new DataInputStream(socket.getInputStream());
            var out = new DataOutputStream(socket.getOutputStream());
            while (RequestCodec.decode(in.readNBytes(in.readInt()))
                    instanceof RequestCodec.Accepted request) {
                var frame = new ByteArrayOutputStream();
                ResponseCodec.encode(OptionalLong.of(request.id()), response, frame);
                out.writeInt(frame.size());
                frame.writeTo(out);
            }
        } catch (IOException _) {
            // The command has closed its connection.
        }
    }
}
