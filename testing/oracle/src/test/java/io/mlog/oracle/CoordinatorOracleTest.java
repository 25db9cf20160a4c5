package io.mlog.oracle;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * The same histories give the same answers, records and markers from our coordinator and from
 * Kafka's, but for each {@link Difference}. {@code -Doracle.seed=N} begins with that history.
 */
final class CoordinatorOracleTest {
    private static final int HISTORIES = 10_000;

    @Test
    @Timeout(300)
    void bothCoordinatorsDoTheSame() throws IOException {
        compare(HISTORIES);
    }

    @Test
    @Tag("slow")
    @Timeout(800)
    void rareHistoriesAgreeToo() throws IOException {
        compare(5 * HISTORIES);
    }

    private static void compare(int histories) throws IOException {
        long first = Long.getLong("oracle.seed", new SplittableRandom().nextLong(1L << 48));
        System.out.printf(
                "oracle: seeds %d to %d, %d events each%n",
                first, first + histories - 1, History.EVENTS);
        var cases = new Cases();
        for (long seed = first; seed < first + histories; seed++) {
            new History(seed, cases).run();
        }
        System.out.println(cases);
        assertThat(requiredCases())
                .isNotEmpty()
                .filteredOn(name -> !cases.names().contains(name))
                .as("cases that did not happen from seed %d on", first)
                .isEmpty();
    }

    private static List<String> requiredCases() throws IOException {
        try (var in =
                Objects.requireNonNull(
                        CoordinatorOracleTest.class.getResourceAsStream("/cases.txt"))) {
            return new String(in.readAllBytes(), UTF_8)
                    .lines()
                    .filter(line -> !line.startsWith("#"))
                    .toList();
        }
    }
}
