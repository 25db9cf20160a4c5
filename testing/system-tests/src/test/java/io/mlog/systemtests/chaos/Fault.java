package io.mlog.systemtests.chaos;

import java.time.Duration;
import java.util.Set;

/** Something that goes wrong for a while. */
sealed interface Fault {
    /** {@code kill -9}; it is started again afterwards. */
    record Kill(Target target) implements Fault {}

    /** All at once. */
    record KillAll() implements Fault {}

    /**
     * All at once; a bit flips in what one has written behind its recovery point, and this one
     * comes back last.
     */
    record KillAllDamageOne(Target target, long dice) implements Fault {}

    /** All at once; one comes back only after the others have gone on without it. */
    record KillAllLeaveOne(Target target) implements Fault {}

    /**
     * {@code kill -9} of the copy job's transaction coordinator, its group coordinator and a leader
     * of its output, in turn; each comes back after the job has gone on without it.
     */
    record KillCoordinators() implements Fault {}

    /** SIGTERM; it is started again afterwards. */
    record Restart(Target target) implements Fault {}

    /** SIGTERM to one after the other, each started again before the next. */
    record RollingRestart() implements Fault {}

    /** DeleteRecords on an idle partition, then {@code kill -9} or SIGTERM to its leader. */
    record DeleteRecords(boolean killed) implements Fault {}

    /** A topic is deleted, and undeleted while one node is down after {@code kill -9}. */
    record Undelete(Target killed) implements Fault {}

    /** SIGSTOP, SIGCONT afterwards. */
    record Pause(Target target) implements Fault {}

    /** The wall clock of node 2 is ahead by more than the retention time, and is then corrected. */
    record ClockStep() implements Fault {}

    /** Nothing passes between the node and the others; clients reach it. */
    record Isolate(Target target) implements Fault {}

    /** Nothing passes between two nodes. */
    record Cut(Target target, Neighbour neighbour) implements Fault {}

    /** What one node sends to another does not arrive. */
    record CutOneWay(Target target, Neighbour neighbour, boolean fromTarget) implements Fault {}

    /**
     * What followers and the leader of the partition send each other on client ports does not
     * arrive, in one of the two directions; everything else does.
     */
    record CutReplication(boolean fromFollowers) implements Fault {}

    /** What the node and everybody else send each other comes late. */
    record Delay(Target target, Duration by) implements Fault {}

    /** All connections of the node are reset, those of clients too. */
    record Reset(Target target) implements Fault {}

    /** {@code kill -9}, and its disk is lost; it is started again afterwards. */
    record Wipe(Target target) implements Fault {}

    /** Node 1 loses its disk and starts with {@code --bootstrap} while its peers are paused. */
    record WipeFirstNode() implements Fault {}

    /** Its disk has no room, for records only or for anything. */
    record FullDisk(Target target, boolean toTheLastByte) implements Fault {}

    /** A bit flips in an old batch of the running node, and all replicas are scrubbed. */
    record CorruptBatch(Target target) implements Fault {}

    /** What it forces does not get to its disk. */
    record HangingDisk(Target target) implements Fault {}

    /** {@code kill -9} of two, which are first started with each other's data. */
    record SwappedDisks(Target target, Neighbour neighbour) implements Fault {}

    /** {@code kill -9}, and it is first started with a copy of its data from before. */
    record OldCopy(Target target) implements Fault {}

    /**
     * An operator moves replicas and leaders off a broker. The balancer reacts during later faults.
     */
    record Unbalance(Target target) implements Fault {}

    /** The directory of the remote store is missing, as if it were unmounted. */
    record StoreOutage() implements Fault {}

    /** Every node gets a new certificate while it runs, and loses its connections. */
    record RenewCertificates() implements Fault {}

    /** Another cluster key, in three rounds of restarts; one node ends by {@code kill -9}. */
    record ReplaceKey(Target killed) implements Fault {}

    /** All brokers stop, and start again when their clocks show three days more. */
    record LongStop(boolean killed) implements Fault {}

    /** A stopped broker loses the directory of one of the user's partitions. */
    record LoseDirectory(Target target) implements Fault {}

    /** The former leader loses a segment of a deleted topic, which the user then undeletes. */
    record LoseKeptSegment(boolean first) implements Fault {}

    /** Whether the fault needs the jobs of {@link ChaosTest}, or its secure cluster. */
    default boolean needsLoad() {
        return switch (this) {
            case KillCoordinators _, Undelete _, Unbalance _, RenewCertificates _, ReplaceKey _ ->
                    true;
            default -> false;
        };
    }

    /** Whether the fault needs the {@link UserJob}. */
    default boolean needsUser() {
        return switch (this) {
            case LongStop _, LoseDirectory _, LoseKeptSegment _ -> true;
            default -> false;
        };
    }

    /** Whether a single broker can have this fault, and recover from it. */
    default boolean suitsOneBroker() {
        return switch (this) {
            case Kill _,
                    KillAll _,
                    Restart _,
                    Pause _,
                    Delay _,
                    Reset _,
                    FullDisk _,
                    HangingDisk _,
                    StoreOutage _,
                    LongStop _,
                    LoseDirectory _ ->
                    true;
            default -> false;
        };
    }

    /** Whether the process of node 3 certainly survives this fault. */
    default boolean sparesNode3() {
        Set<Target> others = Set.of(Target.NODE_1, Target.NODE_2);
        return switch (this) {
            case Kill(Target target) -> others.contains(target);
            case Restart(Target target) -> others.contains(target);
            case Wipe(Target target) -> others.contains(target);
            case OldCopy(Target target) -> others.contains(target);
            case Undelete(Target killed) -> others.contains(killed);
            case KillAll _,
                    KillAllDamageOne _,
                    KillAllLeaveOne _,
                    KillCoordinators _,
                    RollingRestart _,
                    DeleteRecords _,
                    SwappedDisks _,
                    LongStop _,
                    LoseDirectory _,
                    ReplaceKey _ ->
                    false;
            case Pause _,
                    ClockStep _,
                    Isolate _,
                    Cut _,
                    CutOneWay _,
                    CutReplication _,
                    Delay _,
                    Reset _,
                    WipeFirstNode _,
                    FullDisk _,
                    HangingDisk _,
                    CorruptBatch _,
                    Unbalance _,
                    LoseKeptSegment _,
                    StoreOutage _,
                    RenewCertificates _ ->
                    true;
        };
    }

    /** One of the two other nodes. */
    enum Neighbour {
        NEXT,
        AFTER_NEXT
    }
}
