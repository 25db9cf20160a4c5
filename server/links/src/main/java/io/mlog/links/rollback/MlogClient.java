package io.mlog.links.rollback;

import io.mlog.client.AdminClient;
import io.mlog.client.ClientSettings;
import io.mlog.client.ConnectionConfig;
import io.mlog.client.Links;
import io.mlog.links.source.Source;
import io.mlog.model.ErrorCode;
import io.mlog.model.HostPort;
import io.mlog.model.MlogException;
import io.mlog.protocol.SwitchLink;
import io.mlog.services.memory.WorkMemory;
import java.time.Duration;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * Sends JSON requests to an mlog source with the link's credentials, and counts each response in
 * the memory budget. One thread calls; the monitor guards the memory, which the I/O thread takes.
 */
final class MlogClient implements AutoCloseable {
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(20);
    private static final int MAX_FRAME_BYTES = 4 << 20;
    private static final int MAX_CONNECTIONS = 4;
    private static final long MEMORY_WAIT_MS = 5_000;

    /** A list of one-letter strings grows by about this factor when it is parsed. */
    private static final long HEAP_PER_BYTE = 16;

    private final WorkMemory memory;
    private final AdminClient admin;
    private boolean closed;

    MlogClient(Source source) {
        memory = new WorkMemory(source.memory(), MEMORY_WAIT_MS);
        admin = AdminClient.connect(config(source), UnaryOperator.identity(), Map.of(), this::hold);
    }

    /** Blocks. An error names the source, so that it is not taken for an error of this cluster. */
    <R> R call(Function<Links, R> request) {
        try {
            return request.apply(admin.links());
        } catch (MlogException failure) {
            boolean temporary =
                    failure.code().retriable() || failure.code() == ErrorCode.BROKER_NOT_AVAILABLE;
            throw new MlogException(
                    temporary ? ErrorCode.BROKER_NOT_AVAILABLE : ErrorCode.INVALID_REQUEST,
                    "a request to the source failed: %.2000s".formatted(failure.reason()));
        } finally {
            hold(0);
        }
    }

    /** Blocks until the switch has ended. An error from {@code progress} passes unchanged. */
    SwitchLink.Response runSwitch(
            SwitchLink.Request request, Consumer<SwitchLink.Response> progress) {
        try {
            return admin.links().runSwitch(request, progress);
        } finally {
            hold(0);
        }
    }

    /** Requests are sent one at a time, so each response replaces the previous one. */
    private synchronized void hold(int responseBytes) {
        memory.giveBackAll();
        if (!closed) {
            memory.take(HEAP_PER_BYTE * responseBytes);
        }
    }

    private static ConnectionConfig config(Source source) {
        try {
            return ClientSettings.ofLinkProperties(source.properties().values())
                    .builder()
                    .addresses(
                            source.bootstrapNodes().stream()
                                    .map(node -> new HostPort(node.host(), node.port()))
                                    .toList())
                    .requestTimeout(REQUEST_TIMEOUT)
                    .maxFrameBytes(MAX_FRAME_BYTES)
                    .maxConnections(MAX_CONNECTIONS)
                    .build();
        } catch (IllegalArgumentException e) {
            throw new MlogException(
                    ErrorCode.INVALID_CONFIG, "cannot connect to the source: " + e.getMessage());
        }
    }

    @Override
    public void close() {
        admin.close();
        synchronized (this) {
            closed = true;
            memory.close();
        }
    }
}
