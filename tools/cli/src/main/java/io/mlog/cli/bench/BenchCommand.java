package io.mlog.cli.bench;

import io.mlog.cli.terminal.ConnectOptions;
import io.mlog.cli.terminal.Failure;
import io.mlog.cli.terminal.Output;
import io.mlog.cli.terminal.ProcessEnd;
import io.mlog.model.Plural;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.TimeoutException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Measures throughput and latency with Kafka's Java client, and checks the records. */
@Command(
        name = "bench",
        description = {
            "Measure the throughput and latency of mlog or any Kafka-compatible cluster.",
            "A producer sends records while a consumer group reads them. Latency counts from the"
                    + " time a record was due. The exit code is 1 if an acknowledged record is"
                    + " missing, duplicated or out of order, so you can stop or kill brokers"
                    + " during a run. Ctrl-C ends the run early and prints the result.",
            "The properties of --command-config go to Kafka's Java client unchanged, and override"
                    + " the other options."
        },
        mixinStandardHelpOptions = true,
        footerHeading = "%nExamples:%n",
        footer = {
            "  mlog bench",
            "  mlog bench --rate max --partitions 100 --size 200",
            "  mlog bench --replication-factor 3 --duration 5m",
            "  mlog bench -b localhost:9092 --output json"
        })
public final class BenchCommand implements Callable<Integer> {
    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(30);

    /** The time for closing the clients and deleting the topic, after the last wait. */
    private static final Duration CLEAN_UP = Duration.ofSeconds(20);

    @Spec private CommandSpec spec = CommandSpec.create();

    @Mixin private BenchOptions options = new BenchOptions();

    @Mixin private ConnectOptions connect = new ConnectOptions();

    @Option(
            names = "--output",
            paramLabel = "plain|json",
            description =
                    "Output format (default: plain). json prints one object per line; the last one"
                            + " is the result.")
    private Output output = Output.PLAIN;

    private final long runId = new SecureRandom().nextLong();

    /** The name of the consumer group, and of the topic unless the user has named one. */
    private final String runName = "mlog-bench-" + HexFormat.of().toHexDigits((int) runId);

    private volatile boolean interrupted;

    @Override
    public Integer call() throws IOException, InterruptedException {
        Load load;
        try {
            load = options.load();
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), String.valueOf(e.getMessage()));
        }
        Clients clients = clients();
        BenchReport report =
                new BenchReport(spec.commandLine().getOut(), spec.commandLine().getErr(), output);
        try (BenchTopic topic = new BenchTopic(clients.admin(), topicName())) {
            return withTopic(topic, load, clients, report) ? 0 : 1;
        } catch (ExecutionException | KafkaException e) {
            throw new IOException(explain(e, clients), e);
        }
    }

    /** The properties of the three kinds of client. */
    private record Clients(
            Map<String, String> admin,
            Map<String, String> producer,
            Map<String, String> consumer) {}

    private Clients clients() throws IOException {
        Map<String, String> user = options.userProperties(connect.commandConfig());
        Map<String, String> common = KafkaSettings.of(connect.settings(), timeout());
        if (connect.context().isPresent()
                && user.keySet().stream().anyMatch(name -> name.startsWith("bootstrap."))) {
            throw new IllegalArgumentException(
                    "a property cannot change the addresses of context '%s': use -b instead"
                            .formatted(connect.context().get()));
        }
        return new Clients(
                merged(common, Map.of(), user),
                merged(common, options.producerProperties(timeout()), user),
                merged(common, Map.of("group.id", runName, "auto.offset.reset", "earliest"), user));
    }

    private static Map<String, String> merged(
            Map<String, String> common, Map<String, String> own, Map<String, String> user) {
        Map<String, String> all = new HashMap<>(common);
        all.putAll(own);
        all.putAll(user);
        return all;
    }

    private boolean withTopic(BenchTopic topic, Load load, Clients clients, BenchReport report)
            throws ExecutionException, InterruptedException {
        if (!topic.create(options.newTopic(topicName())) && options.describesNewTopic()) {
            report.notice(
                    "the topic %s exists, so --partitions, --replication-factor and --config are ignored"
                            .formatted(topicName()));
        }
        Duration limit = timeout().multipliedBy(3).plus(CLEAN_UP);
        try (ProcessEnd.Watch _ = ProcessEnd.onSignal(limit, this::interrupt)) {
            try {
                Tally tally = new Tally(runId, topic.endOffsets(timeout()));
                report.notice(describe(load, tally.partitions().size(), clients));
                BenchKeys keys = new BenchKeys(topic.partitioner(), tally.partitions().size());
                BenchResult result = run(load, keys, tally, clients, report);
                report.result(result);
                return result.passed();
            } finally {
                if (load.consumers() > 0 && runName.equals(clients.consumer().get("group.id"))) {
                    topic.deleteGroup(runName);
                }
                if (options.topic().isEmpty()) {
                    topic.delete(report::notice);
                }
            }
        }
    }

    private BenchResult run(
            Load load, BenchKeys keys, Tally tally, Clients clients, BenchReport report)
            throws ExecutionException, InterruptedException {
        try (BenchRun run = new BenchRun(load, tally, report, timeout(), () -> interrupted);
                PacedProducer producer =
                        new PacedProducer(clients.producer(), topicName(), keys, load, tally)) {
            producer.connect();
            run.joinGroup(clients.consumer(), topicName());
            return run.run(producer);
        }
    }

    private OptionalInt interrupt() {
        interrupted = true;
        return OptionalInt.empty();
    }

    private String describe(Load load, int partitions, Clients clients) {
        return String.format(
                Locale.ROOT,
                "Topic %s with %s: %s of %,d bytes, acks=%s, %s",
                topicName(),
                Plural.of(partitions, "partition"),
                load.rate() == 0
                        ? "unlimited records"
                        : String.format(Locale.ROOT, "%,d records/s", load.rate()),
                load.recordBytes(),
                clients.producer().get("acks"),
                Plural.of(load.consumers(), "consumer"));
    }

    /** Kafka's client wraps the reason in general messages, and omits the address in a timeout. */
    private static String explain(Exception failure, Clients clients) {
        Throwable reason = Failure.unwrap(failure);
        while (!(reason instanceof ApiException) && reason.getCause() instanceof KafkaException) {
            reason = reason.getCause();
        }
        String text = Failure.describe(reason);
        if (reason instanceof TimeoutException) {
            return "%s did not respond in time (%s): check the address, and whether the brokers require TLS or authentication"
                    .formatted(clients.admin().get("bootstrap.servers"), text);
        }
        return reason.getCause() == null ? text : text + ": " + Failure.describe(reason.getCause());
    }

    private String topicName() {
        return options.topic().orElse(runName);
    }

    private Duration timeout() {
        return connect.timeout().orElse(DEFAULT_TIMEOUT);
    }
}
