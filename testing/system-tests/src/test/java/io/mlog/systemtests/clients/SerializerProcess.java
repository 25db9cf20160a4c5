package io.mlog.systemtests.clients;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.mlog.systemtests.harness.Child;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * The process of one {@link Serializer}, started on first use and shared by all rows, because
 * starting it takes longer than any check. Any thread.
 *
 * <p>A request is a line of JSON on stdin with a {@code number}, a {@code command} and the fields
 * that {@link SerializerCalls} sets. The response is a line on stdout: the number, a space, and an
 * object with either {@code result} or {@code error}. A record is an object with {@code value} and,
 * if the schema ID is in a header, {@code header}, both in base64.
 */
final class SerializerProcess implements AutoCloseable {
    static final ObjectMapper JSON = new ObjectMapper();
    private static final Duration LIMIT = Duration.ofMinutes(5);

    /** The client library threw an exception. The message is the library's. */
    static final class ClientException extends Exception {
        private static final long serialVersionUID = 1;

        ClientException(String message, String processOutput) {
            super(message, new Exception(processOutput));
        }
    }

    private final Serializer serializer;
    private final ReentrantLock oneAtATime = new ReentrantLock();
    private int requests;
    private volatile @Nullable Child child;

    SerializerProcess(Serializer serializer) {
        this.serializer = serializer;
    }

    JsonNode call(String command, ObjectNode request) throws Exception {
        oneAtATime.lockInterruptibly();
        try {
            Child process = child;
            if (process == null) {
                serializer.client().requireOrSkip();
                process = Child.start(serializer.launch());
                child = process;
            }
            return exchange(process, ++requests, request.put("command", command));
        } finally {
            oneAtATime.unlock();
        }
    }

    private JsonNode exchange(Child process, int number, ObjectNode request)
            throws IOException, InterruptedException, ClientException {
        String prefix = number + " ";
        String what = serializer + " " + request.path("command").asText();
        process.stdin()
                .write((request.put("number", number) + "\n").getBytes(StandardCharsets.UTF_8));
        process.stdin().flush();
        String line;
        try {
            line = process.out().awaitLine(LIMIT, what, each -> each.startsWith(prefix));
        } catch (AssertionError silent) {
            throw new AssertionError(what + " got no response: " + process.err().text(), silent);
        }
        JsonNode response = JSON.readTree(line.substring(prefix.length()));
        if (response.has("error")) {
            throw new ClientException(
                    what + ": " + response.path("error").asText(), process.err().text());
        }
        return response.path("result");
    }

    @Override
    public void close() {
        Child process = child;
        if (process != null) {
            process.close();
        }
    }
}
