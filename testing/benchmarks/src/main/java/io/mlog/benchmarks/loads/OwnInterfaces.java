package io.mlog.benchmarks.loads;

import io.mlog.benchmarks.Events;
import io.mlog.benchmarks.Figure;
import io.mlog.benchmarks.Trial;
import io.mlog.benchmarks.brokers.Cluster;
import io.mlog.benchmarks.brokers.Commands;
import io.mlog.benchmarks.brokers.Http;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.Map;
import java.util.UUID;

/**
 * mlog's commands and HTTP routes transfer 300 MB of JSON lines. A peer then does the same work on
 * the same broker. Each is measured after one pass that warms the broker up.
 */
public final class OwnInterfaces {
    private static final int LINES = 600_000;
    private static final int LINE_BYTES = 500;
    private static final int LINES_PER_REQUEST = 2_000;
    private static final int PARTITIONS = 3;
    private static final int SHORT_RUNS = 3;
    private static final String TOPIC = "lines";

    private final Trial trial;
    private final Cluster cluster;
    private final Commands commands;
    private final Http http;
    private final Events events = new Events(LINE_BYTES);
    private final int lines;
    private final Path file;

    /** Writes the input file and the topic {@value #TOPIC}, unless they exist. */
    public OwnInterfaces(Trial trial) throws Exception {
        this.trial = trial;
        cluster = trial.cluster();
        commands = new Commands(cluster);
        http = new Http(cluster);
        lines = trial.scaled(LINES);
        file = cluster.directory().resolve("lines.ndjson");
        if (!Files.exists(file)) {
            events.write(file, lines);
            cluster.createTopic(TOPIC, PARTITIONS);
            commands.run("kcat -P -t " + TOPIC, file);
            cluster.flushDisk();
        }
    }

    private interface Writer {
        void write(String topic) throws Exception;
    }

    private record Cpu(double command, double broker) {}

    public Map<Figure, Double> commandProduce() throws Exception {
        Writer command = topic -> commands.run("mlog produce " + topic, file);
        return compare(produce("mlog produce", command), kcatProduce());
    }

    public Map<Figure, Double> httpProduce() throws Exception {
        Writer requests =
                topic -> {
                    for (int first = 0; first < lines; first += LINES_PER_REQUEST) {
                        http.post(
                                "/v1/topics/" + topic + "/records?key-field=user",
                                "application/x-ndjson",
                                events.lines(first, Math.min(lines, first + LINES_PER_REQUEST)));
                    }
                };
        return compare(produce("HTTP produce", requests), kcatProduce());
    }

    public Map<Figure, Double> commandConsume() throws Exception {
        return compare(command("mlog consume --until-end " + TOPIC, lines), kcatConsume());
    }

    public Map<Figure, Double> httpConsume() throws Exception {
        return compare(cpu("HTTP consume", lines, () -> http.consume(TOPIC, "")), kcatConsume());
    }

    /** Searches for a key that does not exist. Only the broker's CPU time counts. */
    public Map<Figure, Double> httpFilter() throws Exception {
        Cpu filter = cpu("HTTP filter", 0, () -> http.consume(TOPIC, "&key=absent"));
        Cpu search = command("mlog search --key absent --output json " + TOPIC, 0);
        return compare(filter, new Cpu(0, search.broker()));
    }

    /** The mean CPU time of a command that does almost nothing. */
    public Map<Figure, Double> shortCommand(String line) throws Exception {
        commands.run(line);
        double before = Commands.cpuSeconds();
        for (int run = 0; run < SHORT_RUNS; run++) {
            commands.run(line);
        }
        return Map.of(Figure.COMMAND_CPU, (Commands.cpuSeconds() - before) / SHORT_RUNS);
    }

    private Cpu kcatProduce() throws Exception {
        return produce("kcat produce", topic -> commands.run("kcat -P -t " + topic, file));
    }

    private Cpu kcatConsume() throws Exception {
        return command("kcat -C -e -q -t " + TOPIC, lines);
    }

    private Cpu command(String line, long expected) throws Exception {
        return cpu(line, expected, () -> commands.run(line));
    }

    private Cpu produce(String name, Writer writer) throws Exception {
        String topic = "produced-" + UUID.randomUUID();
        cluster.createTopic(topic, PARTITIONS);
        return cpu(
                name,
                lines,
                () -> {
                    long before = cluster.records(topic);
                    writer.write(topic);
                    return cluster.records(topic) - before;
                });
    }

    private Cpu cpu(String name, long expected, Trial.Pass pass) throws Exception {
        if (trial.isFirst(name)) {
            pass.run();
        }
        cluster.flushDisk();
        Cpu before = new Cpu(Commands.cpuSeconds(), cluster.cpuSeconds());
        long records = pass.run();
        if (records != expected) {
            throw new IOException("%s had %d records, not %d".formatted(name, records, expected));
        }
        return new Cpu(
                Commands.cpuSeconds() - before.command(), cluster.cpuSeconds() - before.broker());
    }

    private static Map<Figure, Double> compare(Cpu own, Cpu peer) {
        double peerSeconds = peer.command() + peer.broker();
        Map<Figure, Double> figures = new EnumMap<>(Figure.class);
        if (own.command() > 0) {
            figures.put(Figure.COMMAND_CPU, own.command());
        }
        figures.put(Figure.BROKER_CPU, own.broker());
        figures.put(Figure.PEER_CPU, peerSeconds);
        figures.put(Figure.PEER_RATIO, (own.command() + own.broker()) / peerSeconds);
        return figures;
    }
}
