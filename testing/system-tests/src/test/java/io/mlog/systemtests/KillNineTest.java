package io.mlog.systemtests;

import io.mlog.scale.Scale;
import io.mlog.systemtests.harness.BrokerProcess;
import io.mlog.systemtests.harness.KillScenario;
import java.nio.file.Path;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code kill -9} loses nothing that was acknowledged. */
@Tag("scaled")
class KillNineTest {

    @TempDir Path folder;
    private BrokerProcess broker;

    @BeforeEach
    void prepare() throws Exception {
        broker = BrokerProcess.in(folder.resolve("data"));
    }

    @AfterEach
    void endBroker() {
        broker.close();
    }

    @Test
    @Timeout(420)
    void acknowledgedRecordsAreThereOnceAndInOrderAfterKills() throws Exception {
        broker.start();
        killOften(Scale.of(2, 10));
    }

    @Test
    @Timeout(420)
    void aKillWhileSegmentsRollLosesNothing() throws Exception {
        broker.flag("--segment-bytes", "65536").start();
        killOften(Scale.of(1, 10));
    }

    private void killOften(int kills) throws Exception {
        long seed = Scale.seed(1);
        System.out.println("seed " + seed);
        new KillScenario(broker, new SplittableRandom(seed)).run(kills);
    }
}
