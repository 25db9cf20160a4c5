package io.mlog.systemtests.chaos;

import io.mlog.systemtests.faults.FaultyCluster;
import io.mlog.systemtests.faults.FaultyDisk;
import io.mlog.systemtests.harness.Checkout;
import io.mlog.systemtests.harness.Folders;
import io.mlog.systemtests.harness.Launch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The options that {@code make chaos} passes to its runs as {@code mlog.chaos.*}. */
final class ChaosOptions {
    private ChaosOptions() {}

    /** The option is a number followed by {@code s}, {@code m} or {@code h}. */
    static Duration duration(Duration byDefault) {
        String text = System.getProperty("mlog.chaos.duration", byDefault.toSeconds() + "s");
        long number = Long.parseLong(text.substring(0, text.length() - 1));
        return switch (text.charAt(text.length() - 1)) {
            case 's' -> Duration.ofSeconds(number);
            case 'm' -> Duration.ofMinutes(number);
            case 'h' -> Duration.ofHours(number);
            default ->
                    throw new IllegalArgumentException(
                            "a duration is a number and s, m or h, such as 90s, not " + text);
        };
    }

    /** The faults that were selected, and that this machine can inject. */
    static Predicate<Fault> possible(FaultyCluster cluster, List<String> inCi) throws IOException {
        Optional<String> whyNot = FaultyDisk.whyNot();
        whyNot.ifPresent(
                reason -> System.out.println("chaos: no disk hangs in this run, since " + reason));
        boolean stepsClock = ClockFaults.isPossible();
        if (!stepsClock) {
            System.out.println("chaos: no clock is stepped in this run, since gcc is missing");
        }
        String byDefault = Launch.CI_SCALE ? String.join(",", inCi) : "";
        Set<String> wanted = wanted(System.getProperty("mlog.chaos.faults", byDefault));
        return fault ->
                wanted.contains(fault.getClass().getSimpleName())
                        && switch (fault) {
                            case Fault.HangingDisk _ -> whyNot.isEmpty();
                            case Fault.ClockStep _, Fault.LongStop _ -> stepsClock;
                            case Fault.RenewCertificates _, Fault.ReplaceKey _ ->
                                    cluster.secureFiles().isPresent();
                            case Fault _ -> true;
                        };
    }

    private static Set<String> wanted(String names) {
        Set<String> all =
                Stream.of(Fault.class.getPermittedSubclasses())
                        .map(Class::getSimpleName)
                        .collect(Collectors.toCollection(TreeSet::new));
        Set<String> wanted = names.isEmpty() ? all : Set.of(names.split(","));
        if (!all.containsAll(wanted)) {
            throw new IllegalArgumentException("faults are " + all + ", not " + names);
        }
        return wanted;
    }

    /** The place for a run's data and logs, without those of an earlier run. */
    static Path emptyDirectory(String name) throws IOException {
        Path directory = Checkout.root().resolve("testing/system-tests/target/chaos/" + name);
        if (Files.exists(directory)) {
            Folders.delete(directory);
        }
        return directory;
    }
}
