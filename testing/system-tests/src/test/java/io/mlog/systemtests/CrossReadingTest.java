package io.mlog.systemtests;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.scale.Scale;
import io.mlog.systemtests.harness.Lines;
import io.mlog.systemtests.harness.PythonSpeaker;
import io.mlog.systemtests.harness.SharedBroker;
import io.mlog.systemtests.harness.Speaker;
import io.mlog.systemtests.harness.TestBroker;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** What one client writes is what every other client reads. */
@Tag("scaled")
class CrossReadingTest {
    @TempDir static Path folder;
    private static TestBroker broker;

    @BeforeAll
    static void useSharedBroker() throws Exception {
        broker = SharedBroker.get();
    }

    record Pair(Speaker writer, Speaker reader) {
        @Override
        public String toString() {
            return "written by " + writer + ", read by " + reader;
        }
    }

    /** Every pair. */
    static List<Pair> pairs() {
        List<Speaker> speakers = Speaker.all();
        return speakers.stream()
                .flatMap(writer -> speakers.stream().map(reader -> new Pair(writer, reader)))
                .toList();
    }

    @ParameterizedTest
    @MethodSource("pairs")
    @Timeout(300)
    void everyClientReadsWhatEveryOtherWrote(Pair pair) throws Exception {
        // The Python clients are too slow for a million records.
        boolean python =
                pair.writer() instanceof PythonSpeaker || pair.reader() instanceof PythonSpeaker;
        exchange(pair, python ? 5_000 : Scale.of(5_000, 1_000_000));
    }

    /** A writer writes once for all its readers. */
    private static void exchange(Pair pair, int count) throws Exception {
        pair.writer().requireOrSkip();
        pair.reader().requireOrSkip();
        String topic = "cross-" + pair.writer().toString().replace(' ', '-') + "-" + count;
        Path text = folder.resolve("text-" + topic);
        if (!Files.exists(text)) {
            Lines.writeNonEmpty(text, count, topic.hashCode());
            pair.writer().write(broker.address(), topic, text);
        }
        Path back = folder.resolve("back");
        pair.reader().read(broker.address(), topic, count, back);
        assertThat(Files.mismatch(text, back)).as("first different byte").isEqualTo(-1);
    }
}
