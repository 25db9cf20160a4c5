package io.mlog.systemtests.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.fixtures.Await;
import io.mlog.scale.Scale;
import io.mlog.systemtests.harness.BrokerProcess;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.JsonRpc;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.Ran;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

class UncheckedTailTest {
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final String IN_LOG = "t-0/00000000000000000000.log at position ";

    @TempDir Path folder;

    /** For {@code mlog verify} it is no damage but what the next start mends; the start does. */
    @Test
    @Timeout(240)
    void aFlippedBitLiesWhereTheNextStartLooks() throws Exception {
        try (BrokerProcess broker = BrokerProcess.in(folder.resolve("data"))) {
            UncheckedTail tail = killWithATail(broker);
            assertThat(verify(broker).out()).doesNotContain(IN_LOG);

            String flipped = tail.flipBit(new Random(Scale.seed(1)));
            Ran ran = verify(broker);
            assertThat(ran.exit()).as("%s: %s", flipped, ran.out()).isZero();
            assertThat(ran.out()).contains("note: ", IN_LOG);

            broker.start();
            assertThat(broker.stop()).isZero();
            assertThat(verify(broker).out()).doesNotContain(IN_LOG);
        }
    }

    /** A checkpoint may come just before the kill; then it is tried again. */
    private static UncheckedTail killWithATail(BrokerProcess broker) {
        UncheckedTail[] tail = new UncheckedTail[1];
        Await.until(
                LIMIT,
                "something behind the recovery point",
                () -> {
                    broker.start();
                    JsonRpc.call(
                            broker.rpcPort(),
                            "{\"id\":1,\"type\":\"Produce\",\"topic\":\"t\",\"acks\":2,\"text\":\"a\"}");
                    broker.awaitSegmentsWritten();
                    broker.kill9();
                    tail[0] = UncheckedTail.of(broker.dataDir(), "t-0");
                    return tail[0].count() > 0;
                });
        return tail[0];
    }

    private static Ran verify(BrokerProcess broker) throws Exception {
        return Commands.run(LIMIT, Launch.bin("mlog", "verify", broker.dataDir().toString()));
    }
}
