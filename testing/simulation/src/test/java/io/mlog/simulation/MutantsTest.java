package io.mlog.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.scale.Scale;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.Timeout.ThreadMode;

/** Each bug in {@link Mutant#ALL} is caught by its scenario, and by seeds if seeds can find it. */
@Timeout(value = 30, unit = TimeUnit.MINUTES, threadMode = ThreadMode.SAME_THREAD)
@Tag("scaled")
@Tag("long")
final class MutantsTest {
    private static final int EVENTS = 1000;

    /** A bug that may need more seeds is checked only with its scenario. */
    private static final int MAX_SEEDS =
            Scale.of(20, Mutant.ALL.stream().mapToInt(Mutant::mostSeeds).max().orElseThrow());

    @TestFactory
    List<DynamicTest> eachBugIsCaught() {
        return Mutant.ALL.stream()
                .map(mutant -> DynamicTest.dynamicTest(mutant.name(), () -> check(mutant)))
                .toList();
    }

    private static void check(Mutant mutant) throws IOException {
        MutatedProduct product = MutatedProduct.of(mutant);
        String failure = product.failureOfStory(mutant.story());

        System.out.printf("%s: caught by its story: %s%n", mutant.name(), failure);
        assertThat(failure).as("what '%s' finds wrong", mutant.story()).isNotEmpty();
        if (mutant.mostSeeds() != Mutant.NEVER && mutant.mostSeeds() <= MAX_SEEDS) {
            runSeeds(mutant, product);
        }
    }

    private static void runSeeds(Mutant mutant, MutatedProduct product) {
        String failure = "";
        long seed = 0;
        while (failure.isEmpty() && seed < mutant.mostSeeds()) {
            failure = product.failureOfSeed(mutant.seed(++seed), EVENTS);
        }
        System.out.printf("%s: caught after %d seeds: %s%n", mutant.name(), seed, failure);
        assertThat(failure).as("found by %d seeds", seed).isNotEmpty();
    }
}
