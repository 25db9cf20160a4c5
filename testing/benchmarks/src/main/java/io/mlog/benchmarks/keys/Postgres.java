package io.mlog.benchmarks.keys;

import io.mlog.benchmarks.brokers.WorkFolder;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A temporary PostgreSQL server from Debian's package, on loopback and with its default durability.
 * Its buffers are as large as the broker's heap.
 */
final class Postgres implements AutoCloseable {
    private static final Path RELEASES = Path.of("/usr/lib/postgresql");
    private static final int START_ATTEMPTS = 600;
    private static final long START_POLL_MS = 100;
    private static final Pattern RATE = Pattern.compile("(?m)^tps = ([0-9.]+)");

    /** PostgreSQL does not run as root, so root uses the package's own account. */
    private static final boolean IS_ROOT = System.getProperty("user.name").equals("root");

    /** The command gset fails unless the update has changed one row. */
    private static final String UPDATE =
            """
            \\set key :write * %1$d %% %2$d * %3$d + :client_id
            \\set version :write / %2$d
            \\set write :write + 1
            UPDATE accounts SET value = '%4$s', version = version + 1
              WHERE key = '%5$s' || :key AND version = :version RETURNING version \\gset
            """;

    private final Path programs = programs();
    private final String password = UUID.randomUUID().toString();
    private final Path directory;
    private final WriteOrder order;
    private final int port;
    private long firstWrite;

    private Postgres(Path directory, WriteOrder order) throws IOException {
        this.directory = directory;
        this.order = order;
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            this.port = free.getLocalPort();
        }
    }

    /** The programs of the latest installed release. */
    static Path programs() {
        String missing =
                "PostgreSQL is not in %s: install the package postgresql, or pass --rows lookups"
                        .formatted(RELEASES);
        try (Stream<Path> releases = Files.list(RELEASES)) {
            return releases.map(release -> release.resolve("bin"))
                    .filter(bin -> Files.isExecutable(bin.resolve("postgres")))
                    .max(Comparator.naturalOrder())
                    .orElseThrow(() -> new IllegalArgumentException(missing));
        } catch (IOException e) {
            throw new IllegalArgumentException(missing, e);
        }
    }

    static Postgres start(Path temporary, WriteOrder order)
            throws IOException, InterruptedException {
        Path directory = WorkFolder.in(temporary).fresh();
        if (IS_ROOT) {
            Files.setPosixFilePermissions(
                    directory.getParent(), PosixFilePermissions.fromString("rwx--x--x"));
            Files.setOwner(
                    directory,
                    directory
                            .getFileSystem()
                            .getUserPrincipalLookupService()
                            .lookupPrincipalByName("postgres"));
        }
        Postgres server = new Postgres(directory, order);
        Files.writeString(directory.resolve("password"), server.password);
        server.run(
                "initdb",
                "-D",
                "data",
                "-U",
                "postgres",
                "--locale=C",
                "--auth=scram-sha-256",
                "--pwfile=password");
        server.serve();
        return server;
    }

    /** The server stays a descendant of this process, so that an interrupted run ends it too. */
    private void serve() throws IOException, InterruptedException {
        Path log = directory.resolve("postgres.log");
        Process server =
                command(
                                "postgres",
                                "-D",
                                "data",
                                "-h",
                                "127.0.0.1",
                                "-k",
                                "",
                                "-c",
                                "shared_buffers=256MB")
                        .redirectOutput(log.toFile())
                        .start();
        ProcessBuilder isReady =
                command("pg_isready").redirectOutput(ProcessBuilder.Redirect.DISCARD);
        for (int attempts = 0; isReady.start().waitFor() != 0; attempts++) {
            if (!server.isAlive() || attempts == START_ATTEMPTS) {
                throw new IOException("PostgreSQL did not start: " + Files.readString(log));
            }
            Thread.sleep(START_POLL_MS);
        }
    }

    /** Stores the same keys and values as a {@link KeyedTopic}. */
    void fill(int keys) throws IOException, InterruptedException {
        for (String statement :
                List.of(
                        "CREATE TABLE accounts AS SELECT '%s' || n AS key, 0::bigint AS version, '%s'::text AS value FROM generate_series(0, %d) n"
                                .formatted(KeyedTopic.KEY_PREFIX, KeyedTopic.VALUE, keys - 1),
                        "ALTER TABLE accounts ADD PRIMARY KEY (key)",
                        "VACUUM ANALYZE accounts",
                        "CHECKPOINT")) {
            run("psql", "--no-psqlrc", "-c", statement);
        }
    }

    /** Runs one round with prepared statements. */
    double updatesPerSecond() throws IOException, InterruptedException {
        Files.writeString(
                directory.resolve("update.sql"),
                UPDATE.formatted(
                        WriteOrder.STRIDE,
                        order.keysPerClient(),
                        WriteOrder.CLIENTS,
                        KeyedTopic.VALUE,
                        KeyedTopic.KEY_PREFIX));
        String report =
                run(
                        "pgbench",
                        "--no-vacuum",
                        "--protocol=prepared",
                        "--file=update.sql",
                        "--client=" + WriteOrder.CLIENTS,
                        "--jobs=" + ConditionalWrites.THREADS,
                        "--transactions=" + order.writesPerClient(),
                        "--define=write=" + firstWrite);
        firstWrite += order.writesPerClient();
        Matcher rate = RATE.matcher(report);
        if (!rate.find()) {
            throw new IOException("pgbench reported no rate: " + report);
        }
        return Double.parseDouble(rate.group(1));
    }

    private String run(String program, String... arguments)
            throws IOException, InterruptedException {
        Process process = command(program, arguments).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.waitFor() != 0) {
            throw new IOException("%s failed: %s".formatted(program, output));
        }
        return output;
    }

    private ProcessBuilder command(String program, String... arguments) {
        List<String> words = new ArrayList<>();
        if (IS_ROOT) {
            words.addAll(
                    List.of("setpriv", "--reuid=postgres", "--regid=postgres", "--clear-groups"));
        }
        words.add(programs.resolve(program).toString());
        words.addAll(List.of(arguments));
        ProcessBuilder builder =
                new ProcessBuilder(words).directory(directory.toFile()).redirectErrorStream(true);
        Map<String, String> environment = builder.environment();
        // The user's own settings must not lead the clients to another server.
        environment.keySet().removeIf(name -> name.startsWith("PG"));
        environment.putAll(
                Map.of(
                        "PGHOST",
                        "127.0.0.1",
                        "PGPORT",
                        Integer.toString(port),
                        "PGUSER",
                        "postgres",
                        "PGPASSWORD",
                        password,
                        "LC_ALL",
                        "C"));
        return builder;
    }

    @Override
    public void close() throws IOException {
        try {
            run("pg_ctl", "stop", "-D", "data", "--mode=immediate");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
