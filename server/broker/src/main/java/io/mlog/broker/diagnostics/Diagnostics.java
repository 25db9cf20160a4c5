package io.mlog.broker.diagnostics;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mlog.config.BrokerConfig;
import io.mlog.config.Secret;
import io.mlog.config.Settings;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.protocol.Bytes;
import io.mlog.protocol.DescribeDiagnostics;
import io.mlog.rpc.DiagnosticsService;
import io.mlog.services.metrics.Metrics;
import io.mlog.services.runtime.Workers;
import io.mlog.services.runtime.Workers.OnFailure;
import io.mlog.services.text.Redaction;
import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;

/** Redacts and compresses this broker's thread dump, recent log lines and metrics. Any thread. */
public final class Diagnostics implements DiagnosticsService {
    /** Enough for about 20 MB of metrics. */
    static final int MAX_COMPRESSED_BYTES = 1 << 20;

    private static final int MAX_WAITING = 8;

    /** A shorter secret may be a word such as "kafka", which the gaps in the log would reveal. */
    private static final int MIN_SECRET_LENGTH = 12;

    private final List<String> secrets;
    private final Optional<Supplier<List<String>>> log;
    private final Metrics metrics;
    private final Executor dumps;

    /** Separate, because a scrape may wait for the lock that a thread dump is needed to find. */
    private final Executor scrapes;

    /**
     * Starts no thread.
     *
     * @param log the recent events, oldest first; empty if an application owns the logging
     */
    public Diagnostics(
            BrokerConfig config,
            Optional<Supplier<List<String>>> log,
            Metrics metrics,
            Workers workers) {
        this.secrets = secrets(config);
        this.log = log;
        this.metrics = metrics;
        this.dumps = workers.bounded("mlog-diagnostics-", 1, MAX_WAITING, OnFailure.LOG);
        this.scrapes = workers.bounded("mlog-diagnostics-metrics-", 1, MAX_WAITING, OnFailure.LOG);
    }

    @Override
    public CompletableFuture<DescribeDiagnostics.Response> describe(
            DescribeDiagnostics.Request request) {
        return switch (request.part()) {
            case "threads" -> collect(dumps, ThreadDump::lines);
            case "log" -> collect(dumps, this::logLines);
            case "metrics" -> collect(scrapes, this::metricLines);
            default -> throw new IllegalStateException("unknown part " + request.part());
        };
    }

    private Stream<String> logLines() {
        if (log.isEmpty()) {
            throw new MlogException(
                    ErrorCode.INVALID_REQUEST,
                    "an embedded broker keeps no log lines: see the application's log");
        }
        return log.get().get().stream().flatMap(String::lines).map(this::redacted);
    }

    private Stream<String> metricLines() {
        return new BufferedReader(
                        new InputStreamReader(new ByteArrayInputStream(metrics.scrape()), UTF_8))
                .lines();
    }

    /** The broker logs none of its secrets, but a client or a remote store may repeat one. */
    private String redacted(String line) {
        String safe = line;
        for (String secret : secrets) {
            safe = safe.replace(secret, Redaction.MARK);
        }
        return Redaction.apply(safe);
    }

    private static List<String> secrets(BrokerConfig config) {
        List<Object> values = new ArrayList<>(config.node().clusterKeys());
        values.addAll(config.security().users().values());
        Settings.all().forEach(setting -> config.settings().find(setting).ifPresent(values::add));
        return values.stream()
                .filter(Secret.class::isInstance)
                .map(secret -> ((Secret) secret).text())
                .filter(text -> text.length() >= MIN_SECRET_LENGTH)
                .sorted(Comparator.comparingInt(String::length).reversed())
                .toList();
    }

    private static CompletableFuture<DescribeDiagnostics.Response> collect(
            Executor executor, Supplier<Stream<String>> lines) {
        try {
            return CompletableFuture.supplyAsync(() -> compress(lines.get().iterator()), executor);
        } catch (RejectedExecutionException busy) {
            return CompletableFuture.failedFuture(
                    new MlogException(
                            ErrorCode.REQUEST_TIMED_OUT,
                            "this broker is stopping or has too many pending diagnostics requests; retry later"));
        }
    }

    private static DescribeDiagnostics.Response compress(Iterator<String> lines) {
        ByteArrayOutputStream compressed = new ByteArrayOutputStream();
        try (OutputStream out = new GZIPOutputStream(compressed)) {
            while (lines.hasNext() && compressed.size() < MAX_COMPRESSED_BYTES) {
                out.write((lines.next() + "\n").getBytes(UTF_8));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return new DescribeDiagnostics.Response(
                Bytes.of(compressed.toByteArray()), lines.hasNext());
    }
}
