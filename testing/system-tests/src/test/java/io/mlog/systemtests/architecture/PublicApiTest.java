package io.mlog.systemtests.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.systemtests.harness.Checkout;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/**
 * Holds the classes that programs of others use against {@code java-api.txt}: what was once
 * recorded there stays. A new type must be recorded or internal. New members of a recorded type may
 * change until {@code make api} records them, which never takes a line away.
 */
class PublicApiTest {
    private static final List<String> MODULES = List.of("client", "model", "protocol", "mlog-test");
    private static final Path RECORDED =
            Checkout.root().resolve("testing/system-tests/src/test/resources/java-api.txt");
    private static final String NAME = Sample.class.getName();

    /**
     * For each error code that is not recorded yet, the lines of the new Java methods that report
     * it. The list is empty if only Kafka's protocol, HTTP or an internal type reports the code.
     */
    private static final Map<String, List<String>> NEW_ERROR_CODES = Map.of();

    @Test
    void whatProgramsOfOthersUseIsStillThere() throws Exception {
        SortedSet<String> there = new TreeSet<>();
        for (String module : MODULES) {
            Path classes = Checkout.root().resolve("api").resolve(module).resolve("target/classes");
            there.addAll(PublicApi.in(classes, getClass().getClassLoader()));
        }
        assertThat(there).noneMatch(line -> line.contains("io.mlog.protocol.text."));
        SortedSet<String> recorded = new TreeSet<>(Files.readAllLines(RECORDED));
        assertThat(recorded).isNotEmpty();
        ApiChange change = new ApiChange(recorded, there);

        requireNone(
                change.broken(),
                "Programs that rely on these would break. Keep them, deprecated if there is"
                        + " something better, and put new data or alternatives into new types");
        requireNone(
                change.misplacedErrorCodes(NEW_ERROR_CODES),
                "An existing method gets no new error code. List each new code with its new methods"
                        + " in PublicApiTest.NEW_ERROR_CODES");
        if (Boolean.getBoolean("mlog.api.record")) {
            Files.write(RECORDED, there);
        } else {
            requireNone(
                    change.newTypes(),
                    "These public types are new. Add those that only mlog's own modules need to"
                            + " PublicApi.INTERNAL, and record the others with make api. A type that"
                            + " is likely to grow must not be a record or an enum");
        }
    }

    private static void requireNone(List<String> lines, String rule) {
        assertThat(lines)
                .withFailMessage(() -> rule + ":\n  " + String.join("\n  ", lines))
                .isEmpty();
    }

    /** Each of these has a line of its own that a change which breaks programs takes away. */
    @Test
    void aTypeIsToldByWhatOthersMayRelyOn() {
        assertThat(PublicApi.of(Sample.Listener.class))
                .containsExactly(
                        NAME + "$Listener",
                        NAME
                                + "$Listener can be extended with {changed(java.util.List<java.lang.String>)}",
                        NAME + "$Listener: boolean isQuiet()",
                        NAME
                                + "$Listener: void changed(java.util.List<java.lang.String>) throws java.io.IOException");
        assertThat(PublicApi.of(Sample.Choice.class))
                .containsExactly(NAME + "$Choice", NAME + "$Choice is one of {" + NAME + "$Point}");
        assertThat(PublicApi.of(Sample.Point.class))
                .containsExactly(
                        NAME + "$Point",
                        NAME + "$Point has the components (int x)",
                        NAME + "$Point is " + NAME + "$Choice",
                        NAME + "$Point is java.lang.Record",
                        NAME + "$Point: int x()",
                        NAME + "$Point: new(int)",
                        NAME + "$Point: static " + NAME + "$Point ORIGIN",
                        NAME + "$Point: static " + NAME + "$Point of(int...)");
        assertThat(PublicApi.of(Sample.Hidden.class)).isEmpty();
    }
}
