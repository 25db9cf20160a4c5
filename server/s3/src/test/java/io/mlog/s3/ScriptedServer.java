package io.mlog.s3;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** An HTTP server on the loopback address that can misbehave. One request for each connection. */
final class ScriptedServer implements AutoCloseable {
    private final ServerSocket listener =
            new ServerSocket(0, 50, InetAddress.getByName("127.0.0.1"));
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final List<Exchange> requests = new CopyOnWriteArrayList<>();

    interface Script {
        void serve(Exchange exchange) throws IOException, InterruptedException;
    }

    /** A request whose head has been read. */
    record Exchange(String line, Map<String, String> headers, InputStream in, OutputStream out) {
        byte[] body() throws IOException {
            if (headers.containsKey("Expect")) {
                send("HTTP/1.1 100 Continue\r\n\r\n");
            }
            return in.readNBytes(Integer.parseInt(headers.getOrDefault("Content-Length", "0")));
        }

        void respond(int status, String body, String... more) throws IOException {
            head(status, body.length(), more);
            send(body);
        }

        void head(int status, long length, String... more) throws IOException {
            send(
                    "HTTP/1.1 %d X\r\nConnection: close\r\nContent-Length: %d\r\n"
                            .formatted(status, length));
            for (String header : more) {
                send(header + "\r\n");
            }
            send("\r\n");
        }

        void send(String text) throws IOException {
            out.write(text.getBytes(ISO_8859_1));
        }
    }

    ScriptedServer(Script script) throws IOException {
        threads.execute(() -> {
            try {
                while (true) {
                    Socket socket = listener.accept();
                    threads.execute(() -> serve(socket, script));
                }
            } catch (IOException closed) {
                // The test has ended.
            }
        });
    }

    private void serve(Socket socket, Script script) {
        try (socket) {
            InputStream in = new BufferedInputStream(socket.getInputStream());
            String line = line(in);
            Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
            for (String header = line(in); !header.isEmpty(); header = line(in)) {
                String[] parts = header.split(": *", 2);
                headers.put(parts[0], parts[1]);
            }
            Exchange exchange = new Exchange(line, headers, in, socket.getOutputStream());
            requests.add(exchange);
            script.serve(exchange);
        } catch (IOException | InterruptedException ended) {
            // The client or the test has given up.
        }
    }

    private static String line(InputStream in) throws IOException {
        StringBuilder line = new StringBuilder();
        for (int next = in.read(); next != '\n'; next = in.read()) {
            if (next < 0) {
                throw new EOFException();
            }
            line.append((char) next);
        }
        return line.toString().strip();
    }

    URI endpoint() {
        return URI.create("http://127.0.0.1:" + listener.getLocalPort());
    }

    List<Exchange> requests() {
        return requests;
    }

    @Override
    public void close() throws IOException {
        listener.close();
        threads.shutdownNow();
        threads.close();
    }
}
