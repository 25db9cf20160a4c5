package io.mlog.benchmarks.comparison;

import io.mlog.benchmarks.brokers.Candidate;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * What the caller asks of the comparison.
 *
 * @param turn if present, the brokers stay up for all rounds, and each measurement lasts this long
 * @param rows names of the rows to run; empty for all
 * @param brokers names of the brokers to run; empty for all
 * @param before another checkout of mlog, built, that runs too
 * @param data folder in which the brokers' data goes
 * @param results the file of the run's figures, which may be that of an interrupted run
 * @param write whether to rewrite the figures in the manual
 */
record Options(
        int rounds,
        double scale,
        Optional<Duration> turn,
        Set<String> rows,
        Set<String> brokers,
        Optional<Path> before,
        Path data,
        Path results,
        boolean write) {
    static final String WITHOUT_FSYNC = "mlog os";

    private static final int LEAST_PUBLISHED_ROUNDS = 3;

    static final String USAGE =
            """
            usage: testing/benchmarks/compare.sh [OPTION]… [ROUNDS] [SCALE]
              ROUNDS             how often each broker is measured (5)
              SCALE              multiplies durations and sizes; 0.02 is a quick check (1)
              --write            rewrite the figures of the performance page and the README
              --rows NAME,…      only these rows; docs/internals/benchmarks.md lists them
              --brokers NAME,…   only these of: kafka, kafka fsync, before, mlog os, mlog; and of those that
                                 run only if named: before os, mlog files, mlog acls, kafka tls, mlog tls.
                                 The last is compared with each of the others.
              --turn SECONDS     keep the brokers up for all rounds, and measure each load for this long.
                                 It needs --rows, and suits CPU times and rates.
              --with CHECKOUT    also run another built checkout of mlog, as "before"
              --data DIRECTORY   where the brokers' data goes, to choose the file system
              --results FILE     store the figures there; if the file exists, resume its run
            """;

    /** Wrong input, with what to do about it. */
    static final class Refused extends Exception {
        private static final long serialVersionUID = 1;

        Refused(String message) {
            super(message);
        }
    }

    static Options parse(List<String> arguments) throws Refused {
        Set<String> rows = Set.of();
        Set<String> brokers = Set.of();
        Optional<Path> before = Optional.empty();
        Path data = Path.of(System.getProperty("java.io.tmpdir"));
        Path results =
                Path.of(
                        "target",
                        "benchmarks",
                        "%tF-%<tH%<tM%<tS.properties".formatted(System.currentTimeMillis()));
        Optional<Duration> turn = Optional.empty();
        boolean write = false;
        List<String> numbers = new ArrayList<>();
        for (int at = 0; at < arguments.size(); at++) {
            String argument = arguments.get(at);
            if (!argument.startsWith("--")) {
                numbers.add(argument);
                continue;
            }
            if (argument.equals("--write")) {
                write = true;
                continue;
            }
            if (at + 1 == arguments.size()) {
                throw new Refused(argument + " is not an option, or lacks its value; see --help");
            }
            String value = arguments.get(++at);
            switch (argument) {
                case "--rows" -> rows = names(value);
                case "--brokers" -> brokers = names(value);
                case "--turn" ->
                        turn =
                                Optional.of(
                                        Duration.ofMillis(
                                                Math.round(
                                                        1000 * number(argument, value, 0.1, 60))));
                case "--with" -> before = Optional.of(folder(argument, value, "dist/lib"));
                case "--data" -> data = folder(argument, value, "");
                case "--results" -> results = Path.of(value);
                default -> throw new Refused("there is no option " + argument + "; see --help");
            }
        }
        if (numbers.size() > 2) {
            throw new Refused("one argument too many: " + numbers.get(2));
        }
        double rounds = number("ROUNDS", numbers.isEmpty() ? "5" : numbers.get(0), 1, 1000);
        if (rounds != Math.rint(rounds)) {
            throw new Refused("ROUNDS is a whole number, not " + rounds);
        }
        double scale = number("SCALE", numbers.size() < 2 ? "1" : numbers.get(1), 0.01, 2);
        if (turn.isPresent() && rows.isEmpty()) {
            throw new Refused("--turn needs --rows, because some rows need new brokers");
        }
        boolean whole = scale == 1 && rows.isEmpty() && brokers.isEmpty();
        if (write && (!whole || rounds < LEAST_PUBLISHED_ROUNDS)) {
            throw new Refused(
                    "--write needs at least %d rounds at scale 1, without --rows and --brokers"
                            .formatted(LEAST_PUBLISHED_ROUNDS));
        }
        return new Options((int) rounds, scale, turn, rows, brokers, before, data, results, write);
    }

    /** The setups with the rows that were asked for. */
    List<Setup> chosenOf(List<Setup> all) throws Refused {
        check("--rows", rows, all.stream().flatMap(setup -> setup.rows().stream()).map(Row::name));
        List<Setup> chosen = all.stream().map(setup -> setup.only(this::isChosen)).toList();
        for (Setup setup : chosen) {
            for (Row row : setup.rows()) {
                if (turn.isPresent() && !row.section().isRepeatable()) {
                    throw new Refused("the row '%s' cannot run with --turn".formatted(row.name()));
                }
            }
        }
        return chosen;
    }

    private boolean isChosen(Row row) {
        return rows.isEmpty() ? row.section() != Row.Section.ON_REQUEST : rows.contains(row.name());
    }

    boolean runs(Candidate candidate, Row row) {
        boolean onlyForFsync = brokers.isEmpty() && candidate.name().equals(WITHOUT_FSYNC);
        return row.kinds().contains(candidate.kind())
                && (!onlyForFsync || row.section() == Row.Section.FSYNC);
    }

    /** The brokers that were asked for, in that order. */
    List<Candidate> chosenFrom(List<Candidate> all) throws Refused {
        if (brokers.isEmpty()) {
            return all;
        }
        check("--brokers", brokers, all.stream().map(Candidate::name));
        return brokers.stream()
                .flatMap(name -> all.stream().filter(candidate -> candidate.name().equals(name)))
                .toList();
    }

    private static void check(String option, Set<String> asked, Stream<String> names)
            throws Refused {
        List<String> known = names.distinct().toList();
        for (String name : asked) {
            if (!known.contains(name)) {
                throw new Refused(
                        "%s: there is no '%s'; there are: %s"
                                .formatted(option, name, String.join(", ", known)));
            }
        }
    }

    private static Set<String> names(String value) {
        Set<String> names = new LinkedHashSet<>();
        for (String name : value.split(",", -1)) {
            names.add(name.strip());
        }
        return names;
    }

    private static Path folder(String option, String value, String within) throws Refused {
        Path folder = Path.of(value).toAbsolutePath();
        if (value.isEmpty() || !Files.isDirectory(folder.resolve(within))) {
            throw new Refused(
                    "%s: there is no folder '%s'"
                            .formatted(option, Path.of(value).resolve(within)));
        }
        return folder;
    }

    private static double number(String name, String value, double least, double most)
            throws Refused {
        try {
            double number = Double.parseDouble(value);
            if (number >= least && number <= most) {
                return number;
            }
        } catch (NumberFormatException e) {
            // refused below
        }
        throw new Refused(
                "%s is a number from %s to %s, not '%s'".formatted(name, least, most, value));
    }
}
