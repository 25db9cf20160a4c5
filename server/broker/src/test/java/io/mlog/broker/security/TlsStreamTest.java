package io.mlog.broker.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.broker.net.ConnectionLimits;
import io.mlog.broker.net.HttpProtocol;
import io.mlog.broker.net.ListenAddress;
import io.mlog.broker.net.Listener;
import io.mlog.broker.net.ListenerServices;
import io.mlog.broker.net.RequestServices;
import io.mlog.broker.net.sockets.Sockets;
import io.mlog.broker.net.tls.Certificates;
import io.mlog.config.BrokerConfig;
import io.mlog.fixtures.Unused;
import io.mlog.kafka.api.KafkaReply;
import io.mlog.kafka.api.ReplyPart;
import io.mlog.model.HostPort;
import io.mlog.records.RecordsSlice;
import io.mlog.rpc.JsonService;
import io.mlog.services.memory.MemoryBudget;
import io.mlog.services.metrics.Metrics;
import io.mlog.services.metrics.RequestMetrics;
import io.mlog.services.records.WaitingFetch;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Records under TLS are read as the client takes them. */
final class TlsStreamTest {
    /** More than the buffers of two sockets hold. */
    private static final int AHEAD_BYTES = 64 << 20;

    @Test
    void ofAGigabyteLittleMoreIsReadThanTheClientTakesAndTheSliceIsReleased(@TempDir Path folder)
            throws Exception {
        SelfSigned own = SelfSigned.named("broker");
        Path pem =
                Files.writeString(
                        folder.resolve("broker.pem"), own.certificatePem() + own.keyPem());
        BrokerConfig config = BrokerConfig.ofFlags("--tls-certificate=" + pem, "--tls-key=" + pem);
        JsonService noJson = Unused.service(JsonService.class);
        var services =
                new ListenerServices(
                        noJson,
                        Unused.service(HttpProtocol.class),
                        new Metrics(),
                        new RequestMetrics(),
                        new Security(config, Unused.workers(), MemoryBudget.ofWholeHeap()),
                        config.security()
                                .tls()
                                .map(tls -> new Certificates(tls, true, InstantSource.system())),
                        MemoryBudget.ofWholeHeap());
        Gigabyte slice = new Gigabyte();
        try (Listener listener =
                Listener.bind(
                        List.of(new ListenAddress(new HostPort("127.0.0.1", 0))),
                        Sockets.FASTEST,
                        1,
                        ConnectionLimits.DEFAULT,
                        services)) {
            listener.serve(
                    new RequestServices(
                            noJson,
                            (_, _, reply) -> {
                                reply.accept(
                                        new KafkaReply.Send(
                                                "Fetch", List.of(new ReplyPart.Records(slice))));
                                return WaitingFetch.NOT_WAITING;
                            }));
            try (Socket client =
                    own.trustedBy().getSocketFactory().createSocket("127.0.0.1", listener.port())) {
                client.getOutputStream().write(new byte[] {0, 0, 0, 2, 0, 1});
                client.getInputStream().skipNBytes(1 << 20);
            }
            assertThat(slice.readWhenReleased.get()).isBetween(1 << 20, AHEAD_BYTES);
        }
    }

    private static final class Gigabyte implements RecordsSlice {
        final CompletableFuture<Integer> readWhenReleased = new CompletableFuture<>();
        private int read;

        @Override
        public int sizeBytes() {
            return 1 << 30;
        }

        @Override
        public void read(int from, ByteBuffer target) {
            read = from + target.remaining();
            target.position(target.limit());
        }

        @Override
        public @Nullable FileChannel fileChannel() {
            return null;
        }

        @Override
        public long filePosition() {
            return 0;
        }

        @Override
        public void load() {}

        @Override
        public void release() {
            readWhenReleased.complete(read);
        }
    }
}
