package io.mlog.benchmarks.tiering;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;

/**
 * The part of S3 that a broker uses, on the loopback address, with a delay before each response. It
 * checks no signatures, and does not limit the bandwidth.
 */
final class LoopbackS3 implements AutoCloseable {
    private static final String BUCKET = "bench";
    private static final int COPY_BYTES = 64 << 10;

    private final Path directory;
    private final NavigableMap<String, Path> objects = new ConcurrentSkipListMap<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final HttpServer server;
    private volatile int delayMs;

    LoopbackS3(Path directory) throws IOException {
        this.directory = directory;
        server = HttpServer.create(new InetSocketAddress(InetAddress.getByName("127.0.0.1"), 0), 0);
        server.setExecutor(threads);
        server.createContext("/" + BUCKET, this::handle);
        server.start();
    }

    List<String> brokerFlags() throws IOException {
        Path secretKey = Files.writeString(directory.resolve("secret-key"), "dummy");
        return List.of(
                "--remote-store=s3://" + BUCKET,
                "--remote-endpoint=http://127.0.0.1:" + server.getAddress().getPort(),
                "--remote-region=us-east-1",
                "--remote-access-key=dummy",
                "--remote-secret-key-file=" + secretKey);
    }

    /** Applies to all later requests. */
    void delay(int ms) {
        delayMs = ms;
    }

    private void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            Thread.sleep(delayMs);
            String key = exchange.getRequestURI().getPath().replaceFirst("^/" + BUCKET + "/?", "");
            switch (exchange.getRequestMethod()) {
                case "PUT" -> put(exchange, key);
                case "GET" -> get(exchange, key);
                case "DELETE" -> {
                    objects.remove(key);
                    exchange.sendResponseHeaders(204, -1);
                }
                default -> respond(exchange, 501, "<Error><Code>NotImplemented</Code></Error>");
            }
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
        }
    }

    private void put(HttpExchange exchange, String key) throws IOException {
        Path file = Files.createTempFile(directory, "object", "");
        try (OutputStream out = Files.newOutputStream(file)) {
            InputStream body = new BufferedInputStream(exchange.getRequestBody());
            if (exchange.getRequestHeaders().containsKey("x-amz-decoded-content-length")) {
                copyChunks(body, out);
            } else {
                body.transferTo(out);
            }
        }
        objects.put(key, file);
        exchange.getResponseHeaders().set("ETag", "\"" + file.getFileName() + "\"");
        exchange.sendResponseHeaders(200, -1);
    }

    /** Decodes aws-chunked, in which each chunk follows a line with its size and signature. */
    private static void copyChunks(InputStream in, OutputStream out) throws IOException {
        for (int size = chunkSize(in); size > 0; size = chunkSize(in)) {
            copy(in, out, size);
            in.skipNBytes("\r\n".length());
        }
        in.transferTo(OutputStream.nullOutputStream());
    }

    private static int chunkSize(InputStream in) throws IOException {
        StringBuilder line = new StringBuilder();
        for (int next = in.read(); next != '\n'; next = in.read()) {
            if (next < 0) {
                throw new EOFException("the request ends within a chunk's header");
            }
            line.append((char) next);
        }
        return Integer.parseInt(line.toString().split("[;\r]", 2)[0], 16);
    }

    private void get(HttpExchange exchange, String key) throws IOException {
        Path file = objects.get(key);
        if (key.isEmpty()) {
            list(exchange);
        } else if (file == null) {
            respond(exchange, 404, "<Error><Code>NoSuchKey</Code></Error>");
        } else {
            send(exchange, file);
        }
    }

    private static void send(HttpExchange exchange, Path file) throws IOException {
        long size = Files.size(file);
        long first = 0;
        long last = size - 1;
        String range = exchange.getRequestHeaders().getFirst("Range");
        if (range != null) {
            String[] words = range.split("[=-]", 3);
            first = Long.parseLong(words[1]);
            last = Math.min(last, Long.parseLong(words[2]));
            exchange.getResponseHeaders()
                    .set("Content-Range", "bytes %d-%d/%d".formatted(first, last, size));
        }
        exchange.sendResponseHeaders(range == null ? 200 : 206, last + 1 - first);
        try (InputStream in = Files.newInputStream(file)) {
            in.skipNBytes(first);
            copy(in, exchange.getResponseBody(), last + 1 - first);
        }
    }

    /** Returns all names at once. A broker's keys need no escaping in XML. */
    private void list(HttpExchange exchange) throws IOException {
        String prefix = parameter(exchange, "prefix");
        String names =
                objects.tailMap(parameter(exchange, "start-after"), false).keySet().stream()
                        .filter(key -> key.startsWith(prefix))
                        .map(key -> listEntry(key, key.indexOf('/', prefix.length())))
                        .distinct()
                        .collect(Collectors.joining());
        respond(
                exchange,
                200,
                "<ListBucketResult><IsTruncated>false</IsTruncated>"
                        + names
                        + "</ListBucketResult>");
    }

    private static String listEntry(String key, int slash) {
        return slash < 0
                ? "<Contents><Key>" + key + "</Key></Contents>"
                : "<CommonPrefixes><Prefix>"
                        + key.substring(0, slash + 1)
                        + "</Prefix></CommonPrefixes>";
    }

    private static String parameter(HttpExchange exchange, String name) {
        return Arrays.stream(String.valueOf(exchange.getRequestURI().getRawQuery()).split("&", -1))
                .filter(each -> each.startsWith(name + "="))
                .map(each ->
                        URLDecoder.decode(
                                each.substring(name.length() + 1), StandardCharsets.UTF_8))
                .findFirst()
                .orElse("");
    }

    private static void respond(HttpExchange exchange, int status, String xml) throws IOException {
        byte[] body = xml.getBytes(StandardCharsets.UTF_8);
        exchange.sendResponseHeaders(status, body.length);
        exchange.getResponseBody().write(body);
    }

    private static void copy(InputStream in, OutputStream out, long bytes) throws IOException {
        byte[] buffer = new byte[COPY_BYTES];
        for (long left = bytes; left > 0; ) {
            int count = in.read(buffer, 0, (int) Math.min(buffer.length, left));
            if (count < 0) {
                throw new EOFException(left + " bytes are missing");
            }
            out.write(buffer, 0, count);
            left -= count;
        }
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }
}
