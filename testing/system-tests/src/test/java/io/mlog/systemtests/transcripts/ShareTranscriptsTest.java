package io.mlog.systemtests.transcripts;

import io.mlog.systemtests.harness.TestBroker;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Share groups give the same deliveries and errors as in Apache Kafka. */
@Timeout(300)
class ShareTranscriptsTest {
    @TempDir static Path directory;
    private static TestBroker broker;
    private static Transcripts transcripts;

    @BeforeAll
    static void start() throws Exception {
        broker = TestBroker.in(directory);
        broker.start();
        transcripts = new Transcripts(broker.rpcPort(), "common", "mlog");
    }

    @AfterAll
    static void stop() {
        try (var _ = broker;
                var _ = transcripts) {
            // Closes those that were started.
        }
    }

    @TestFactory
    Stream<DynamicTest> mlogGivesTheRecordedResults() {
        return transcripts.tests();
    }
}
