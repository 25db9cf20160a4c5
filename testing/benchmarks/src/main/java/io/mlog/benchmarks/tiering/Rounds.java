package io.mlog.benchmarks.tiering;

import io.mlog.benchmarks.Measurement;
import io.mlog.benchmarks.Table;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;

/** Measures running brokers in turn. The broker that goes first changes with each round. */
record Rounds(int warmUp, int measured) {
    /** One broker's part in a round. */
    record Turn(String broker, Callable<Measurement> measure) {}

    /** Prints and returns the table, whose ratios refer to the first of the turns. */
    Table run(String row, List<Turn> turns) throws Exception {
        Table table = new Table(turns.getFirst().broker);
        List<Turn> order = new ArrayList<>(turns);
        Collections.rotate(order, -warmUp);
        for (int round = 1 - warmUp; round <= measured; round++) {
            for (Turn turn : order) {
                Measurement result = turn.measure.call();
                System.err.printf(
                        "%s, %s: %s%n",
                        round < 1 ? "warm-up" : "round " + round, turn.broker, result);
                if (round >= 1) {
                    table.add(row, turn.broker, result);
                }
            }
            Collections.rotate(order, 1);
        }
        System.out.printf(
                Locale.ROOT,
                "%n%s%nLoad average of the last minute: %.1f%n",
                table,
                ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage());
        return table;
    }

    static void printAtLeast(String what, double figure, double target) {
        print(what, figure, "at least", target, figure >= target);
    }

    static void printAtMost(String what, double figure, double target) {
        print(what, figure, "at most", target, figure <= target);
    }

    private static void print(
            String what, double figure, String bound, double target, boolean met) {
        System.out.printf(
                Locale.ROOT,
                "%s: %.2f (target %s %.1f: %s)%n",
                what,
                figure,
                bound,
                target,
                met ? "met" : "missed");
    }
}
