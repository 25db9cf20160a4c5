package io.mlog.cli.train;

import io.mlog.cli.server.ServerCommand;
import io.mlog.cli.terminal.Contexts;
import io.mlog.model.HostPort;
import io.mlog.protocol.UnicodeText;
import io.mlog.records.Codec;
import io.mlog.records.RecordBatchBuilder;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/**
 * Starts a broker, runs every kind of client against it, and restarts it: later starts find in the
 * cache the classes that the JVM has collected. Takes a few seconds. Fails when any step fails,
 * since a cache from a failed run would be of little use.
 */
@Command(
        name = "train",
        hidden = true,
        description = "Run the training workload for the broker's ahead-of-time cache.",
        mixinStandardHelpOptions = true,
        footerHeading = "%nExamples:%n",
        footer = "  mlog train /tmp/an-empty-directory")
public final class TrainCommand implements Callable<Integer> {
    private static final String TOPIC = "training";
    private static final int SMALL_BATCHES = 3_000;
    private static final int LARGE_BATCHES = 200;
    private static final int LARGE_BATCH_BYTES = 64 << 10;
    private static final int LIMIT_SECONDS = 120;
    private static final List<String> PAGES =
            List.of("/health", "/ready", "/metrics", "/", "/api/visitor", "/api/overview");

    @Parameters(index = "0", paramLabel = "DIR", description = "An empty directory for the data.")
    private String directory = "";

    @Parameters(
            index = "1..*",
            arity = "0..*",
            paramLabel = "PROGRAM",
            description =
                    "Program to run while the broker is up. MLOG_ADDRS is set to the broker's address.")
    private List<String> program = new ArrayList<>();

    @Override
    public Integer call() {
        int exit = serve(broker -> work(broker.clientAddress()));
        // A start that finds logs and a snapshot needs other classes than the first.
        return exit == 0 ? serve(broker -> {}) : exit;
    }

    private int serve(ServerCommand.Life life) {
        return ServerCommand.run(
                List.of(
                        "--data-dir=" + directory,
                        "--bind-addr=127.0.0.1:0",
                        "--raft-addr=127.0.0.1:0",
                        "--rpc-port=0"),
                life);
    }

    private void work(HostPort broker) throws IOException {
        commands(broker);
        kafka(broker);
        for (String path : PAGES) {
            get(broker, path);
        }
    }

    /** Runs the training of the commands' own cache beside this broker. */
    private void commands(HostPort broker) throws IOException {
        if (program.isEmpty()) {
            return;
        }
        ProcessBuilder training = new ProcessBuilder(program).inheritIO();
        training.environment().keySet().removeIf(name -> name.startsWith("MLOG_CLIENT_"));
        training.environment().put("MLOG_CONTEXT", Contexts.NONE);
        training.environment().put("MLOG_ADDRS", broker.toString());
        Process process = training.start();
        try {
            if (!process.waitFor(LIMIT_SECONDS, TimeUnit.SECONDS)) {
                throw new IOException(program + " took more than " + LIMIT_SECONDS + " s");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while " + program + " ran");
        } finally {
            process.destroy();
        }
        if (process.exitValue() != 0) {
            throw new IOException(program + " exited with code " + process.exitValue());
        }
    }

    private static void get(HostPort broker, String path) throws IOException {
        try (Socket socket = new Socket(broker.host(), broker.port())) {
            socket.getOutputStream()
                    .write(
                            "GET %s HTTP/1.1\r\nHost: %s\r\nConnection: close\r\n\r\n"
                                    .formatted(path, broker)
                                    .getBytes(StandardCharsets.US_ASCII));
            // This also loads the classes with which a broker reads its configuration file.
            String answer = UnicodeText.decodeLeniently(socket.getInputStream().readAllBytes());
            if (!answer.startsWith("HTTP/1.1 200")) {
                throw new IOException("GET " + path + " returned: " + answer);
            }
        }
    }

    private static void kafka(HostPort broker) throws IOException {
        try (KafkaTrainingClient talk = new KafkaTrainingClient(broker)) {
            talk.apiVersions();
            talk.metadata(TOPIC + "-kafka");
            talk.initProducerId();
            for (int i = 0; i < SMALL_BATCHES; i++) {
                talk.produce(TOPIC + "-kafka", i % 10 == 0 ? -1 : 1, batch(100));
                talk.fetch(TOPIC + "-kafka", 0, 1_000);
            }
            for (int i = 0; i < LARGE_BATCHES; i++) {
                talk.produce(TOPIC + "-kafka", -1, batch(LARGE_BATCH_BYTES));
                talk.fetch(TOPIC + "-kafka", SMALL_BATCHES, 1 << 20);
            }
            talk.listOffsets(TOPIC + "-kafka");
            groups(talk, TOPIC + "-kafka");
        }
    }

    private static void groups(KafkaTrainingClient talk, String topic) throws IOException {
        GroupTrainingClient classic = new GroupTrainingClient(talk, "training-classic");
        classic.findCoordinator();
        classic.classicMember(topic);
        GroupTrainingClient consumer = new GroupTrainingClient(talk, "training-consumer");
        consumer.findCoordinator();
        consumer.consumerMember(topic);
    }

    private static ByteBuffer batch(int bytes) {
        RecordBatchBuilder builder = new RecordBatchBuilder(bytes + 100, bytes + 100);
        builder.reset(Codec.NONE);
        byte[] value = new byte[Math.min(bytes / 2, 500)];
        for (int i = 0; builder.appendValue(i, value, 0, value.length); i++) {
            value[0] = (byte) i;
        }
        return builder.build();
    }
}
