package io.mlog.broker.diagnostics;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.config.BrokerConfig;
import io.mlog.fixtures.Await;
import io.mlog.protocol.DescribeDiagnostics;
import io.mlog.services.metrics.Metrics;
import io.mlog.services.runtime.Workers;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class DiagnosticsTest {
    private final Metrics metrics = new Metrics();

    @Test
    void aLargePartIsTruncatedAfterACompleteLine() throws IOException {
        List<String> log = Stream.generate(() -> UUID.randomUUID() + ".").limit(70_000).toList();
        try (Workers workers = new Workers(_ -> {})) {
            var response =
                    diagnostics(log, workers)
                            .describe(new DescribeDiagnostics.Request("log"))
                            .join();

            assertThat(response.truncated()).isTrue();
            assertThat(response.gzip().length())
                    .isLessThan(Diagnostics.MAX_COMPRESSED_BYTES + 100_000);
            assertThat(text(response)).startsWith(log.getFirst()).endsWith(".\n");
        }
    }

    @Test
    void aThreadDumpShowsTheOwnerOfTheLockThatBlocksTheMetrics() {
        try (Workers workers = new Workers(_ -> {})) {
            Diagnostics diagnostics = diagnostics(List.of(), workers);
            String owner = "owned by \"" + Thread.currentThread().getName();
            CompletableFuture<?> scrape;
            synchronized (metrics) {
                scrape = diagnostics.describe(new DescribeDiagnostics.Request("metrics"));
                var threads = new DescribeDiagnostics.Request("threads");
                Await.eventually(() -> text(diagnostics.describe(threads).join()).contains(owner));
            }
            scrape.join();
        }
    }

    private Diagnostics diagnostics(List<String> log, Workers workers) {
        return new Diagnostics(BrokerConfig.ofFlags(), Optional.of(() -> log), metrics, workers);
    }

    private static String text(DescribeDiagnostics.Response response) throws IOException {
        try (InputStream in =
                new GZIPInputStream(new ByteArrayInputStream(response.gzip().toByteArray()))) {
            return new String(in.readAllBytes(), UTF_8);
        }
    }
}
