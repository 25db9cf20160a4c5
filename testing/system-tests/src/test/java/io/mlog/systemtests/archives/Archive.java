package io.mlog.systemtests.archives;

import io.mlog.systemtests.harness.Checkout;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.TestBroker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * The committed files of one release and scenario.
 *
 * <pre>
 * RELEASE/SCENARIO.tar.gz   node1/ to node3/, the remote store/, and the link's source/
 * RELEASE/SCENARIO.txt      the {@link Contents} that the release itself served from those files
 * </pre>
 */
record Archive(String release, Scenario scenario) {
    static final Duration LIMIT = Duration.ofMinutes(2);

    private static final Path ROOT =
            Checkout.root().resolve("testing/system-tests/src/test/resources/archives");

    /** The archives of all releases. */
    static List<Archive> all() throws IOException {
        try (Stream<Path> releases = Files.list(ROOT)) {
            return releases.filter(Files::isDirectory)
                    .map(directory -> directory.getFileName().toString())
                    .sorted()
                    .flatMap(release ->
                            Stream.of(Scenario.values()).map(each -> new Archive(release, each)))
                    .toList();
        }
    }

    boolean has(Feature feature) {
        return feature.isIn(release);
    }

    Path tarFile() {
        return file(".tar.gz");
    }

    Path contentsFile() {
        return file(".txt");
    }

    private Path file(String suffix) {
        return ROOT.resolve(release).resolve(scenario.name().toLowerCase(Locale.ROOT) + suffix);
    }

    /** Keeps the modes and modification times of the files. */
    void unpack(Path directory) throws IOException, InterruptedException {
        Commands.run(
                        LIMIT,
                        Launch.of("tar", "xzpf", tarFile().toString(), "--no-same-owner")
                                .with("-C", directory.toString()))
                .ok();
    }

    /** Gives a broker the settings that the data in this directory needs. */
    void configure(TestBroker broker, Path directory) {
        configureAccess(broker);
        if (has(Feature.REMOTE_STORE)) {
            broker.flag("--remote-store", storeUrl(directory));
        }
    }

    /** The same for the link's source, which has no remote store. */
    void configureAccess(TestBroker broker) {
        broker.environment("MLOG_CLUSTER_KEY", "the-key-of-the-archived-clusters");
        if (has(Feature.ACCESS)) {
            broker.flag("--login", "optional", "--acls", "trial")
                    .flag("--super-users", "User:ANONYMOUS");
        }
    }

    static String storeUrl(Path directory) {
        return "file://" + directory.resolve("store");
    }

    @Override
    public String toString() {
        return ROOT.relativize(file("")).toString();
    }
}
