package io.mlog.systemtests.transcripts;

import io.mlog.systemtests.harness.ApacheKafka;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Apache Kafka still gives the transcripts that mlog is compared with. With {@code
 * -Dmlog.transcripts.write=true}, Kafka's results replace those in the files.
 */
@Tag("tools") // Needs an Apache Kafka broker.
@Timeout(900)
class KafkaTranscriptsTest {
    /** The limits that mlog has for group configs. */
    private static final String GROUP_LIMITS =
            """
            group.share.min.heartbeat.interval.ms=100
            group.share.min.session.timeout.ms=6000
            group.share.max.session.timeout.ms=1800000
            group.share.min.record.lock.duration.ms=1000
            group.share.max.record.lock.duration.ms=3600000
            group.share.max.delivery.count.limit=25
            group.share.max.partition.max.record.locks=10000
            """;

    @TempDir static Path directory;
    private static ApacheKafka kafka;
    private static Transcripts transcripts;

    @BeforeAll
    static void start() throws Exception {
        kafka = ApacheKafka.in(directory).settings(GROUP_LIMITS).start();
        transcripts = new Transcripts(kafka.port(), "common", "kafka");
    }

    @AfterAll
    static void stop() {
        try (var _ = kafka;
                var _ = transcripts) {
            // Closes those that were started.
        }
    }

    @TestFactory
    Stream<DynamicTest> kafkaGivesTheRecordedResults() throws Exception {
        if (Boolean.getBoolean("mlog.transcripts.write")) {
            transcripts.write();
        }
        return transcripts.tests();
    }
}
