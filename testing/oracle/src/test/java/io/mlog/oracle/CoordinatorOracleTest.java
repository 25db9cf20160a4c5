package io.mlog.oracle;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.scale.Scale;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * The same histories give the same answers, records and markers from our coordinator and from
 * Kafka's, but for each {@link Difference}. {@code -Dmlog.seed=N} begins with that history.
 */
@Tag("scaled")
final class CoordinatorOracleTest {
    private static final int HISTORIES = Scale.of(2_500, 50_000);

    @Test
    @Timeout(800)
    void bothCoordinatorsDoTheSame() throws IOException {

        long first = Scale.seed(1);
        System.out.printf(
                "oracle: seeds %d to %d, %d events each%n",
                first, first + HISTORIES - 1, History.EVENTS);
        var cases = new Cases();
        for (long seed = first; seed < first + HISTORIES; seed++) {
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
