package io.mlog.systemtests;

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
    @Timeout(180)
    void acknowledgedRecordsAreThereOnceAndInOrderAfterTwoKills() throws Exception {
        broker.start();
        killOften(2);
    }

    @Test
    @Tag("slow")
    @Timeout(420)
    void acknowledgedRecordsAreThereOnceAndInOrderAfterTenKills() throws Exception {
        broker.start();
        killOften(10);
    }

    @Test
    @Timeout(180)
    void aKillWhileSegmentsRollLosesNothing() throws Exception {
        broker.flag("--segment-bytes", "65536").start();
        killOften(1);
    }

    @Test
    @Tag("slow")
    @Timeout(420)
    void tenKillsWhileSegmentsRollLoseNothing() throws Exception {
        broker.flag("--segment-bytes", "65536").start();
        killOften(10);
    }

    private void killOften(int kills) throws Exception {
        long seed = System.nanoTime();
        System.out.println("seed " + seed);
        new KillScenario(broker, new SplittableRandom(seed)).run(kills);
    }
}
