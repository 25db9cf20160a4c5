package io.mlog.systemtests.harness;

import io.mlog.cli.terminal.Contexts;
import io.mlog.scale.Scale;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * How to start a process: command, what is added to the environment, and files for stdin and
 * stdout. The child inherits the environment without any {@code MLOG_} variable but {@code
 * MLOG_JAVA_HOME}. {@code MLOG_JVM_OPTS} defaults to {@link #JVM_OPTIONS}. A developer's selected
 * context does not apply.
 *
 * @param stdin the file to read; empty: the test writes to {@link Child#stdin()}
 * @param stdout the file to write; empty: captured, see {@link Child#out()}
 */
public record Launch(
        List<String> command,
        Map<String, String> environment,
        Optional<Path> stdin,
        Optional<Path> stdout) {

    /** Whether tests run at their smallest size. */
    public static final boolean CI_SCALE = Scale.of(0, 1) == 0;

    /**
     * At CI scale a process ends before the optimizing compiler pays off. The other options save a
     * tenth of a broker's start.
     */
    static final String JVM_OPTIONS =
            CI_SCALE
                    ? "-XX:TieredStopAtLevel=1 -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote -XX:ArchiveRelocationMode=0"
                    : "";

    /**
     * The option for huge pages, if this JVM has it. It saves CPU time in brokers, but not in
     * commands.
     */
    static final List<String> HUGE_PAGES =
            ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                    .filter("-XX:+UseTransparentHugePages"::equals)
                    .toList();

    public Launch {
        command = List.copyOf(command);
        environment = Map.copyOf(environment);
    }

    /** A program of this machine, found on the path. */
    public static Launch of(String... command) {
        return new Launch(List.of(command), Map.of(), Optional.empty(), Optional.empty());
    }

    /** A launcher of the checkout, for example {@code Launch.bin("topic", "list")}. */
    public static Launch bin(String name, String... arguments) {
        List<String> command = new ArrayList<>();
        command.add(Checkout.bin(name));
        command.addAll(List.of(arguments));
        return new Launch(command, Map.of(), Optional.empty(), Optional.empty());
    }

    /** A program of the tests, with the product's jars as {@code bin/mlog} runs them. */
    public static Launch withProduct(Class<?> program, String... arguments) {
        Path java = Path.of(System.getProperty("java.home"), "bin", "java");
        String tests = program.getProtectionDomain().getCodeSource().getLocation().getPath();
        return Launch.of(
                        java.toString(),
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-Xmx256m",
                        "-XX:MaxDirectMemorySize=512m",
                        "--enable-native-access=ALL-UNNAMED",
                        "--sun-misc-unsafe-memory-access=allow",
                        "-Dio.netty.jfr.enabled=false")
                .with(startupCacheOptions())
                .with(
                        "-cp",
                        Checkout.root().resolve("dist/lib/*") + File.pathSeparator + tests,
                        program.getName())
                .with(arguments);
    }

    /** The server's startup cache is also valid for a class path with further entries. */
    private static String[] startupCacheOptions() {
        Path dist = Checkout.root().resolve("dist");
        Launch name =
                bin(
                        "aot-cache",
                        "name",
                        System.getProperty("java.home"),
                        dist.resolve("lib").toString());
        Path cache = dist.resolve(name.firstLine());
        if (!Files.isRegularFile(cache)) {
            return new String[0];
        }
        return Stream.concat(
                        Stream.of("-XX:AOTCache=" + cache, "-Xlog:aot*=off", "-Xlog:cds=off"),
                        Stream.of(bin("mlog", "aot-flags").firstLine().split(" ")))
                .toArray(String[]::new);
    }

    private String firstLine() {
        try (var out = builder().start().inputReader()) {
            return out.lines().findFirst().orElse("");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The same with more arguments. */
    public Launch with(String... arguments) {
        List<String> longer = new ArrayList<>(command);
        longer.addAll(List.of(arguments));
        return new Launch(longer, environment, stdin, stdout);
    }

    /** The same with one more variable. */
    public Launch env(String name, String value) {
        Map<String, String> more = new HashMap<>(environment);
        more.put(name, value);
        return new Launch(command, more, stdin, stdout);
    }

    /**
     * The same for a user with this home directory. Required for every start without a data
     * directory, which would otherwise use the developer's data, and move the real /tmp/mlog.
     */
    public Launch inHome(Path home, Path formerDataDir) {
        return env("HOME", home.toString())
                .env("XDG_DATA_HOME", "")
                .env("MLOG_JVM_OPTS", JVM_OPTIONS + " -Dmlog.formerDataDir=" + formerDataDir);
    }

    /** The same, reading this file. */
    public Launch from(Path file) {
        return new Launch(command, environment, Optional.of(file), stdout);
    }

    /** The same, writing this file, which is replaced. */
    public Launch to(Path file) {
        return new Launch(command, environment, stdin, Optional.of(file));
    }

    ProcessBuilder builder() {
        ProcessBuilder builder = new ProcessBuilder(command).directory(Checkout.root().toFile());
        builder.environment()
                .keySet()
                .removeIf(name -> name.startsWith("MLOG_") && !name.equals("MLOG_JAVA_HOME"));
        builder.environment().put("MLOG_JVM_OPTS", JVM_OPTIONS);
        // Only if needed, because brokers of older releases warn about the variable.
        if (new Contexts(System.getenv()).hasSelection()) {
            builder.environment().put("MLOG_CONTEXT", "none");
        }
        builder.environment().putAll(environment);
        stdin.ifPresent(file -> builder.redirectInput(file.toFile()));
        stdout.ifPresent(file -> builder.redirectOutput(file.toFile()));
        return builder;
    }
}
