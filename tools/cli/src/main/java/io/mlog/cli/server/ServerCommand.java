package io.mlog.cli.server;

import io.mlog.broker.BrokerServer;
import io.mlog.broker.RejoinException;
import io.mlog.broker.Version;
import io.mlog.cli.image.KafkaTranslation;
import io.mlog.cli.terminal.AddressFile;
import io.mlog.cli.terminal.Contexts;
import io.mlog.cli.terminal.Failure;
import io.mlog.cli.terminal.FileOwner;
import io.mlog.cli.terminal.ProcessAge;
import io.mlog.cli.terminal.ProcessEnd;
import io.mlog.config.BrokerConfig;
import io.mlog.config.ConfigRefusedException;
import io.mlog.config.SettingValues;
import io.mlog.config.Settings;
import io.mlog.services.http.Frontends;
import java.io.IOException;
import java.nio.file.Path;
import java.security.Security;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.Callable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Unmatched;

/**
 * Runs a broker until it is told to stop. Its flags are the table of {@link
 * io.mlog.config.Settings}, which is why they are not declared here.
 *
 * <p>SIGTERM and SIGINT stop it cleanly and end the process with 0; a start that fails ends with
 * one line on stderr and 1, a configuration that is refused with 2.
 */
@Command(
        name = "server",
        description = "Run a broker.",
        customSynopsis = "mlog server [FLAG]…   (mlog server --help lists the flags)")
public final class ServerCommand implements Callable<Integer> {
    /**
     * A stop that takes longer is abandoned: no acknowledged record is lost, only the next start
     * takes longer.
     */
    private static final Duration LONGEST_STOP = Duration.ofSeconds(30);

    /** A broker that rejoins its cluster needs a second restart if its stop was not clean. */
    private static final int MAX_RESTARTS = 2;

    /** The arguments of the process after the name of the command. */
    @Unmatched private List<String> words = new ArrayList<>();

    @Override
    public Integer call() {
        return run(words);
    }

    /** Runs a broker with these flags until it is told to stop, and returns the exit code. */
    public static int run(List<String> words) {
        return run(words, BrokerServer::awaitTermination);
    }

    /** The work done while a broker serves; the broker stops when it ends. */
    @FunctionalInterface
    public interface Life {
        /** Blocks; a failure ends the command with exit code 1. */
        void live(BrokerServer broker) throws Exception;
    }

    /** Runs a broker with these flags for the time of {@code life}, and returns the exit code. */
    public static int run(List<String> words, Life life) {
        if (words.contains("--help") || words.contains("-h")) {
            System.out.print(ServerHelp.text());
            return 0;
        }
        List<String> flags = new ArrayList<>(words);
        boolean verbose = flags.remove("--verbose");
        shortenDnsCaches();
        KafkaTranslation.Result read;
        try {
            read = KafkaTranslation.read(flags, System.getenv(), Path.of("/"));
        } catch (ConfigRefusedException e) {
            System.err.println("mlog server: " + e.getMessage());
            return 2;
        }
        return serve(read, verbose, life);
    }

    /**
     * A restarted container or pod gets a new IP address. By default, Java would keep the old one
     * for 30 s, and a failed lookup for 10 s. Must precede the first lookup.
     */
    private static void shortenDnsCaches() {
        Security.setProperty("networkaddress.cache.ttl", "1");
        Security.setProperty("networkaddress.cache.negative.ttl", "1");
    }

    private static int serve(KafkaTranslation.Result read, boolean verbose, Life life) {
        BrokerConfig config = read.config();
        LogSetup.apply(config.logLevel(), config.logFormat());
        RecentLog recent = LogSetup.keepRecent();
        if (!config.security().isOff()) {
            LogSetup.alwaysAudit();
        }
        Logger log = LoggerFactory.getLogger(ServerCommand.class);
        read.warnings().forEach(log::warn);
        config.settings().warnings().forEach(log::warn);
        config.settings().ignored().forEach(log::warn);
        ProcessMemory memory = ProcessMemory.now();
        memory.warning().ifPresent(log::warn);
        memory.limitNettysPool();
        Path dataDir = config.storage().dataDir();
        if (config.settings().sourceOf(Settings.DATA_DIR) == SettingValues.Source.DEFAULT) {
            try {
                DataDirectoryMove.to(dataDir).run(log::info);
            } catch (IOException e) {
                System.err.println("mlog server: " + Failure.describe(e));
                return 1;
            }
        }
        StartScreen.temporaryDataDirectory(dataDir).ifPresent(log::warn);
        Optional<Path> others = FileOwner.ofAnother(dataDir);
        if (others.isPresent()) {
            String cause =
                    read.directory().isPresent()
                            ? FileOwner.sentenceInContainer(others.get())
                            : FileOwner.sentence(others.get())
                                    + ", or choose another directory with --data-dir";
            System.err.println(
                    "mlog server: data directory %s cannot be used: %s".formatted(dataDir, cause));
            return 1;
        }
        AddressFile.write(config).ifPresent(log::warn);
        try {
            for (int restarts = 0; ; restarts++) {
                try {
                    serveOnce(read, memory, recent, life, log);
                    return 0;
                } catch (RejoinException e) {
                    if (restarts == MAX_RESTARTS) {
                        throw e;
                    }
                }
            }
        } catch (ConfigRefusedException e) {
            System.err.println("mlog server: " + e.getMessage());
            return 2;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return 1;
        } catch (Exception e) {
            System.err.println("mlog server: " + Failure.describe(e));
            if (verbose) {
                e.printStackTrace();
            }
            return 1;
        }
    }

    private static void serveOnce(
            KafkaTranslation.Result read,
            ProcessMemory memory,
            RecentLog recent,
            Life life,
            Logger log)
            throws Exception {
        try (BrokerServer broker = start(read, memory, recent);
                ProcessEnd.Watch _ = ProcessEnd.onSignal(LONGEST_STOP, () -> stop(broker, log))) {
            if (memory.isTight()) {
                broker.buffers().beforeLargeUse(() -> NativeHeap.trim());
            }
            broker.onConfig(now -> LogSetup.change(now.logLevel()));
            System.out.print(
                    StartScreen.text(
                            Version.VERSION,
                            read.config(),
                            broker.clusterId(),
                            broker.clientAddress(),
                            broker.listeners(),
                            ProcessAge.now(),
                            new Contexts(System.getenv()).hasSelection()));
            System.out.flush();
            life.live(broker);
            log.info("stopped");
        }
    }

    private static BrokerServer start(
            KafkaTranslation.Result read, ProcessMemory memory, RecentLog recent) throws Exception {
        if (read.directory().isPresent()) {
            read.directory().get().markIfNew();
        }
        return BrokerServer.startWithFrontends(
                read.config(), frontends(), recent::events, memory.offHeapBytes());
    }

    private static OptionalInt stop(BrokerServer broker, Logger log) {
        log.info("stopping");
        broker.close();
        return OptionalInt.empty();
    }

    /**
     * The console and the record routes. A lambda, because a constructor reference would load the
     * class before its first use.
     */
    public static Frontends.Factory frontends() {
        return broker -> new HttpFrontends(broker);
    }
}
