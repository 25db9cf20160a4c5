package io.mlog.cli.bench;

import io.mlog.cli.terminal.ByteCount;
import io.mlog.cli.terminal.TimeSpan;
import io.mlog.protocol.UnicodeText;
import io.mlog.services.text.Unit;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import org.apache.kafka.clients.admin.NewTopic;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;

/** The options of {@code mlog bench} that describe the topic, the load and the clients. */
final class BenchOptions {
    private static final int DEFAULT_PARTITIONS = 16;
    private static final int MAX_RECORD_BYTES = 16 << 20;
    private static final int MAX_CONSUMERS = 64;

    /** The default of Kafka's {@code max.request.size}, and more than a request's own fields. */
    private static final int REQUEST_BYTES = 1 << 20;

    @Parameters(
            arity = "0..1",
            paramLabel = "TOPIC",
            description =
                    "Topic to write random records to. It is created if it is missing, and kept."
                            + " Default: a new topic, which is deleted after the run.")
    private Optional<String> topic = Optional.empty();

    @Option(
            names = {"-p", "--partitions"},
            paramLabel = "N",
            description = "Number of partitions of a new topic (default: 16).")
    private Optional<Integer> partitions = Optional.empty();

    @Option(
            names = {"-r", "--replication-factor", "--replicas"},
            paramLabel = "N",
            description = "Replication factor of a new topic (default: the broker's).")
    private Optional<Short> replicas = Optional.empty();

    @Option(
            names = {"-c", "--config"},
            paramLabel = "NAME=VALUE",
            description = "Config of a new topic, such as min.insync.replicas=2. Can be repeated.")
    private Map<String, String> configs = new LinkedHashMap<>();

    @Option(
            names = "--rate",
            paramLabel = "N|max",
            converter = Rate.class,
            description = "Records per second, or max for no limit (default: 5000).")
    private long rate = 5000;

    @Option(
            names = "--size",
            paramLabel = "BYTES",
            converter = ByteCount.class,
            description = "Size of each record's value, such as 4KiB (default: 1000).")
    private long size = 1000;

    @Option(
            names = "--duration",
            paramLabel = "TIME",
            converter = TimeSpan.class,
            description = "Length of the measurement, such as 30s or 5m (default: 10s).")
    private Duration duration = Duration.ofSeconds(10);

    @Option(
            names = "--warmup",
            paramLabel = "TIME",
            converter = TimeSpan.OrZero.class,
            description = "Length of the load before the measurement, or 0 (default: 5s).")
    private Duration warmUp = Duration.ofSeconds(5);

    @Option(
            names = "--consumers",
            paramLabel = "N",
            description =
                    "Members of the consumer group (default: 1). With 0, records are not checked.")
    private int consumers = 1;

    @Option(
            names = "--acks",
            paramLabel = "all|1|0",
            converter = AcksValue.class,
            description = "The producer's acks (default: all).")
    private String acks = "all";

    @Option(
            names = {"-X", "--property"},
            paramLabel = "NAME=VALUE",
            description =
                    "Property of Kafka's Java client, such as linger.ms=5 (default: linger.ms=1)."
                            + " Can be repeated.")
    private Map<String, String> properties = new LinkedHashMap<>();

    /** Reads a rate; 0 stands for no limit. */
    static final class Rate implements ITypeConverter<Long> {
        @Override
        public Long convert(String text) {
            String word = text.strip().toLowerCase(Locale.ROOT).replace("_", "");
            if (word.equals("max") || word.equals("unlimited") || word.equals("-1")) {
                return 0L;
            }
            if (!word.matches("[1-9]\\d{0,8}")) {
                throw new TypeConversionException(
                        "'" + text + "' is not a rate: use a number of records per second, or max");
            }
            return Long.parseLong(word);
        }
    }

    /** Reads Kafka's values of {@code acks}, and the words of {@code mlog produce}. */
    static final class AcksValue implements ITypeConverter<String> {
        @Override
        public String convert(String text) {
            return switch (text.toLowerCase(Locale.ROOT)) {
                case "all", "-1" -> "all";
                case "1", "leader" -> "1";
                case "0", "none" -> "0";
                default ->
                        throw new TypeConversionException(
                                "'" + text + "' is not valid: use all, 1 or 0");
            };
        }
    }

    /**
     * The load.
     *
     * @throws IllegalArgumentException if an option is out of range
     */
    Load load() {
        requireBetween("--size", size, Tally.HEADER_BYTES, MAX_RECORD_BYTES);
        requireBetween("--consumers", consumers, 0, MAX_CONSUMERS);
        requireBetween("--partitions", partitions.orElse(1), 1, Integer.MAX_VALUE);
        requireBetween("--replication-factor", replicas.orElse((short) 1), 1, Short.MAX_VALUE);
        return new Load(rate, (int) size, warmUp, duration, consumers);
    }

    private static void requireBetween(String option, long value, int least, int most) {
        if (value < least || value > most) {
            throw new IllegalArgumentException(
                    "%s must be from %d to %d, but is %d".formatted(option, least, most, value));
        }
    }

    /** The topic that the user has named. */
    Optional<String> topic() {
        return topic;
    }

    NewTopic newTopic(String name) {
        return new NewTopic(name, Optional.of(partitions.orElse(DEFAULT_PARTITIONS)), replicas)
                .configs(Unit.plain(configs));
    }

    /** Whether an option was given that only applies to a new topic. */
    boolean describesNewTopic() {
        return partitions.isPresent() || replicas.isPresent() || !configs.isEmpty();
    }

    /** The producer's properties that follow from the options. */
    Map<String, String> producerProperties(Duration timeout) {
        String timeoutMs = Long.toString(timeout.toMillis());
        return Map.of(
                "acks", acks,
                "linger.ms", "1",
                "max.request.size", Long.toString(size + REQUEST_BYTES),
                "max.block.ms", timeoutMs,
                "delivery.timeout.ms", timeoutMs);
    }

    /** The properties that the user has set. */
    Map<String, String> userProperties(Optional<Path> propertiesFile) throws IOException {
        Map<String, String> all = new HashMap<>();
        if (propertiesFile.isPresent()) {
            String text = UnicodeText.decodeLeniently(Files.readAllBytes(propertiesFile.get()));
            Properties read = new Properties();
            read.load(new StringReader(text));
            read.stringPropertyNames()
                    .forEach(name -> all.put(name, read.getProperty(name).strip()));
        }
        all.putAll(properties);
        return all;
    }
}
