package io.mlog.cli.support;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mlog.admin.Inspector;
import io.mlog.admin.Survey;
import io.mlog.cli.cluster.ClusterText;
import io.mlog.cli.terminal.Printable;
import io.mlog.cli.terminal.Table;
import io.mlog.cli.why.FindingJson;
import io.mlog.client.AdminClient;
import io.mlog.core.metadata.image.MetadataLevel;
import io.mlog.model.ErrorCode;
import io.mlog.model.HostPort;
import io.mlog.model.MlogException;
import io.mlog.protocol.DescribeCluster;
import io.mlog.protocol.DescribeConfigs;
import io.mlog.protocol.DescribeDiagnostics;
import io.mlog.protocol.Finding;
import io.mlog.protocol.ListFindings;
import io.mlog.services.text.JsonText;
import io.mlog.services.text.Redaction;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.zip.GZIPInputStream;

/**
 * Fills a support bundle with whatever the brokers return, and notes what is missing. One use;
 * blocks.
 */
final class BundleCollector {
    /** Each task holds one response at a time, so this also bounds the memory. */
    private static final int PARALLEL_TASKS = 8;

    private final AdminClient admin;
    private final BundleFile bundle;
    private final Map<String, String> missing = new ConcurrentSkipListMap<>();
    private volatile boolean hasBrokerFile;
    private volatile boolean mayHaveOlderBrokers = true;

    private interface Part {
        void writeTo(String file) throws IOException;
    }

    BundleCollector(AdminClient admin, BundleFile bundle) {
        this.admin = admin;
        this.bundle = bundle;
    }

    /**
     * Returns the reason for each missing or incomplete file, by its name.
     *
     * @throws MlogException if nothing could be collected
     */
    Map<String, String> collect(List<HostPort> bootstrap) throws IOException {
        List<Runnable> tasks = new ArrayList<>();
        Set<HostPort> tried = new HashSet<>();
        Optional<MlogException> failure =
                attempt(
                        "cluster.txt",
                        file -> {
                            DescribeCluster.Response cluster = admin.describeClusterByAll();
                            bundle.add(file, text(cluster));
                            mayHaveOlderBrokers =
                                    cluster.nodes().stream()
                                            .anyMatch(node ->
                                                    MetadataLevel.knownTo(node.version())
                                                            < MetadataLevel.OLDEST);
                            tasks.add(() -> attempt("findings.jsonl", this::survey));
                            for (DescribeCluster.Node node : cluster.nodes()) {
                                tried.add(node.addr());
                                tasks.add(() -> broker(node.id(), node.addr()));
                            }
                        });
        runAll(tasks);
        if (!hasBrokerFile) {
            // All brokers are still starting, or their advertised addresses are unreachable from
            // here.
            runAll(
                    bootstrap.stream()
                            .filter(tried::add)
                            .<Runnable>map(address -> () -> broker(address.toString(), address))
                            .toList());
        }
        if (!hasBrokerFile && failure.isPresent()) {
            throw failure.get();
        }
        failure.ifPresent(_ ->
                missing.put(
                        "brokers/",
                        "only the given addresses were tried; name all brokers with -b"));
        return missing;
    }

    private static String text(DescribeCluster.Response cluster) {
        return ClusterText.describe(cluster)
                .lines()
                .map(line -> Redaction.apply(line) + "\n")
                .collect(Collectors.joining());
    }

    private void survey(String file) throws IOException {
        Survey survey = new Inspector(admin).survey();
        bundle.add(file, findings(survey.findings()) + findings(survey.notes()));
        bundle.add("topics.jsonl", jsonLines(survey.topics()));
    }

    private void broker(String name, HostPort address) {
        Map<String, Part> parts = new LinkedHashMap<>();
        // The thread dump is first, because the other parts may hang on a deadlocked broker.
        for (String part : DescribeDiagnostics.PARTS) {
            parts.put(part + ".txt", file -> diagnostics(address, part, file));
        }
        parts.put("settings.txt", file -> bundle.add(file, settings(address)));
        parts.put("findings.jsonl", file -> bundle.add(file, findings(address)));

        String directory = "brokers/" + directoryName(name) + "/";
        boolean responded = false;
        for (var part : parts.entrySet()) {
            Optional<MlogException> failure = attempt(directory + part.getKey(), part.getValue());
            if (failure.isEmpty()) {
                hasBrokerFile = true;
            } else if (!responded && failure.get().code() == ErrorCode.BROKER_NOT_AVAILABLE) {
                // Waiting for each part of a frozen broker would multiply the timeout.
                missing.remove(directory + part.getKey());
                missing.put(directory, reason(failure.get()));
                return;
            }
            responded = true;
        }
    }

    /** Different names stay different, and none can lead out of the directory. */
    private static String directoryName(String name) {
        return URLEncoder.encode(name, UTF_8).replaceFirst("^\\.", "%2E").replace("%3A", "@");
    }

    private void diagnostics(HostPort address, String part, String file) throws IOException {
        var response = new Inspector(admin).query(address, new DescribeDiagnostics.Request(part));
        try (InputStream text =
                new GZIPInputStream(new ByteArrayInputStream(response.gzip().toByteArray()))) {
            bundle.add(file, text);
        }
        if (response.truncated()) {
            missing.put(file, "the last lines exceed the size limit");
        }
    }

    private String settings(HostPort address) {
        var settings =
                new Inspector(admin).query(address, new DescribeConfigs.Request(Optional.empty()));
        Table table = new Table("SETTING", "SOURCE", "VALUE");
        for (DescribeConfigs.Config each : settings.configs()) {
            table.row(each.name(), each.source(), Redaction.apply(each.value().orElse("")));
        }
        return table.text();
    }

    private String findings(HostPort address) {
        var request = new ListFindings.Request(Optional.empty(), OptionalInt.empty(), false);
        return findings(new Inspector(admin).query(address, request).findings());
    }

    private String findings(List<Finding> findings) {
        UnaryOperator<String> redaction =
                mayHaveOlderBrokers ? Redaction::ofOlderBroker : Redaction::apply;
        List<Map<String, Object>> objects = FindingJson.of(findings);
        objects.forEach(each ->
                each.compute("sentence", (_, text) -> redaction.apply(String.valueOf(text))));
        return jsonLines(objects);
    }

    private static String jsonLines(List<?> values) {
        return values.stream().map(each -> JsonText.of(each) + "\n").collect(Collectors.joining());
    }

    /** A failed request is noted and returned. A failed write ends the command. */
    private Optional<MlogException> attempt(String file, Part part) {
        try {
            part.writeTo(file);
            return Optional.empty();
        } catch (MlogException e) {
            missing.put(file, reason(e));
            return Optional.of(e);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String reason(MlogException failure) {
        return Redaction.apply(Printable.line(failure.reason()));
    }

    private static void runAll(List<Runnable> tasks) {
        try (ExecutorService threads = Executors.newFixedThreadPool(PARALLEL_TASKS)) {
            CompletableFuture.allOf(
                            tasks.stream()
                                    .map(task -> CompletableFuture.runAsync(task, threads))
                                    .toArray(CompletableFuture[]::new))
                    .join();
        }
    }
}
