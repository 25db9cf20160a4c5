package io.mlog.simulation;

import io.mlog.model.Acks;
import io.mlog.storage.memory.MemoryFileStore.Crash;
import java.util.Map;

/** Scenarios in which only a rule of the journal prevents the loss of records. */
final class JournalScenarios {
    /** More rounds than the simulated journal has room for. */
    private static final int SEVERAL_LAPS = 100;

    /** So many records in one batch bypass the simulated journal. */
    private static final int BYPASSING_RECORDS = 1000;

    private JournalScenarios() {}

    static Map<String, Runnable> all() {
        return Map.of(
                "records survive a power loss after the journal has wrapped around",
                JournalScenarios::wrappedAround,
                "truncated records are not replayed over newer ones",
                JournalScenarios::truncated,
                "an election waits for a log whose replay needs disk space",
                JournalScenarios::replayOnAFullDisk);
    }

    private static void wrappedAround() {
        Scene scene = new Scene();
        scene.appendSettled(SEVERAL_LAPS);
        scene.crashAll(Crash.POWER);
        scene.settle();
    }

    private static void replayOnAFullDisk() {
        Scene scene = new Scene();
        scene.appendSettled(1);
        scene.run(100); // The first flush has asked for a journal.
        scene.append(1, Acks.ALL, 200);
        scene.until("all have it", () -> scene.highWatermark(1) == 201);
        scene.crashAll(Crash.POWER);
        scene.damageTail(1);
        scene.damageTail(3);
        scene.broker(2).disk().fill(600);
        scene.start(1);
        scene.start(3);
        scene.startUntilServing(2);
        scene.run(2000);
        if (scene.isOpen(2) || scene.decided().hasLeader()) {
            throw new Violation("only broker 2 has all records, and it cannot open its log yet");
        }
        scene.broker(2).disk().free();
        scene.settle();
    }

    private static void truncated() {
        Scene scene = new Scene();
        scene.quorum().moveLeader(3);
        scene.appendSettled(5);
        scene.network().cut(1, 2);
        scene.network().cut(1, 3);
        scene.append(1, Acks.LEADER);
        scene.until("only the journal of 1 has six", () -> scene.flushed(1) == 6);
        scene.prefer(2);
        scene.until("2 leads", () -> scene.leads(2) >= 0);
        scene.append(2, Acks.LEADER, BYPASSING_RECORDS);
        scene.network().heal();
        scene.until("1 has the records of 2", () -> scene.flushed(1) == 5 + BYPASSING_RECORDS);
        scene.crash(1, Crash.POWER);
        scene.settle();
    }
}
