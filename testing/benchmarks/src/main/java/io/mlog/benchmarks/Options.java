package io.mlog.benchmarks;

import io.mlog.benchmarks.brokers.Candidate;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * What the caller asks of the comparison.
 *
 * @param rows names of the rows to run; empty for all
 * @param brokers names of the brokers to run; empty for all
 * @param before another checkout of mlog, built, that runs too
 * @param data folder in which the brokers' data goes
 */
record Options(
        int rounds,
        double scale,
        Set<String> rows,
        Set<String> brokers,
        Optional<Path> before,
        Path data) {
    static final String USAGE =
            """
            usage: testing/benchmarks/compare.sh [OPTION]… [ROUNDS] [SCALE]
              ROUNDS             how often each broker is measured (3)
              SCALE              of the number of records; 0.05 is a quick check (1.0)
              --rows NAME,…      only these: start, small, large, single, steady, consume, memory;
                                 mixed-1, mixed-16, mixed-100, mixed-1000;
                                 partitions; neighbour; transactions;
                                 large-3, single-3, steady-3, mixed-3, transactions-3 (three brokers)
              --brokers NAME,…   only these: kafka, kafka fsync, before os, before group, mlog os, mlog group;
                                 only when named: mlog files, mlog acls, kafka tls, mlog tls;
                                 ratios refer to the first that runs
              --with CHECKOUT    another checkout of mlog with its dist/ runs too, as "before"
              --data FOLDER      where the brokers' data goes, to choose the file system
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
        List<String> numbers = new ArrayList<>();
        for (int at = 0; at < arguments.size(); at++) {
            String argument = arguments.get(at);
            if (!argument.startsWith("--")) {
                numbers.add(argument);
                continue;
            }
            String value = at + 1 < arguments.size() ? arguments.get(++at) : "";
            switch (argument) {
                case "--rows" -> rows = names(value);
                case "--brokers" -> brokers = names(value);
                case "--with" -> before = Optional.of(folder(argument, value, "dist/lib"));
                case "--data" -> data = folder(argument, value, "");
                default -> throw new Refused("there is no option " + argument);
            }
        }
        if (numbers.size() > 2) {
            throw new Refused("one argument too many: " + numbers.get(2));
        }
        double rounds = number("ROUNDS", numbers.isEmpty() ? "3" : numbers.get(0), 1, 1000);
        if (rounds != Math.rint(rounds)) {
            throw new Refused("ROUNDS is a whole number, not " + rounds);
        }
        return new Options(
                (int) rounds,
                number("SCALE", numbers.size() < 2 ? "1.0" : numbers.get(1), 0.001, 10),
                rows,
                brokers,
                before,
                data);
    }

    /** The setups with the rows that were asked for. */
    List<Setup> chosenOf(List<Setup> all) throws Refused {
        if (rows.isEmpty()) {
            return all;
        }
        check("--rows", rows, all.stream().flatMap(Setup::rows).map(Setup.Row::name));
        return all.stream()
                .map(setup -> setup.only(rows))
                .filter(setup -> setup.rows().findAny().isPresent())
                .toList();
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
