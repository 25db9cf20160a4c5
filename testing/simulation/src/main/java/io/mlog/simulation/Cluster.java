package io.mlog.simulation;

import io.mlog.core.metadata.command.CommandResult;
import io.mlog.core.metadata.command.LinkStep;
import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.image.PartitionImage;
import io.mlog.core.metadata.image.TopicConfigs;
import io.mlog.model.TopicId;
import io.mlog.partitions.Partition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;

/**
 * Machines, network, metadata and topics, on one thread: run event by event, with all invariants
 * checked after each.
 */
final class Cluster {
    static final String ID = "simulated";

    private static final long START_MS = 20_000;
    private static final TopicId STATE_TOPIC_ID = new TopicId(7, 12);

    private final Scheduler scheduler;
    private final Machines machines;
    private final Counts counts = new Counts();
    private final Invariants invariants;
    private final Clients clients;

    Cluster(Settings settings, SplittableRandom random, Trace trace) {
        this(settings, random, trace, false);
    }

    Cluster(Settings settings, SplittableRandom random, Trace trace, boolean deletesTopic) {
        scheduler = new Scheduler(trace);
        SplittableRandom ways = random.split();
        Network network = new Network(scheduler, ways, settings.brokers());
        Calls calls = new Calls(scheduler, network, ways, counts);
        Quorum quorum = new Quorum(scheduler, random.split(), network, settings.brokers());
        // Runs without tiering never use the store, and draw no random number for it.
        SimulatedStore store =
                new SimulatedStore(
                        scheduler,
                        settings.isTiered() ? random.split() : new SplittableRandom(0),
                        counts);
        machines =
                new Machines(
                        scheduler,
                        network,
                        calls,
                        quorum,
                        settings,
                        new Proposals(),
                        store,
                        deletesTopic,
                        new ArrayList<>());
        for (int id = 1; id <= settings.brokers(); id++) {
            machines.all().add(new SimulatedBroker(id, machines, random.split()));
        }
        invariants = new Invariants(machines, counts);
        clients = new Clients(machines, invariants, counts, random.split());
    }

    /** Founds the cluster, brings all brokers into service and creates the topics. */
    Cluster start() {
        startBrokers();
        Settings settings = machines.settings();

        if (settings.hasTransactions()) {
            create(STATE_TOPIC_ID, settings.clientPartitions(), settings.partitions());
        }
        create(Settings.TOPIC_ID, 0, settings.clientPartitions());
        until("all replicas are open", this::allOpen);
        return this;
    }

    /** The same with a topic that follows the source of a link. */
    void startLinked() {
        startBrokers();
        LinkStep topic =
                new LinkStep.AddTopic(
                        SimulatedLink.LINK.name(),
                        Settings.TOPIC,
                        Settings.TOPIC_ID,
                        machines.settings().partitions(),
                        configs(Settings.TOPIC_ID),
                        0);
        decide(
                new MetadataCommand.ChangeLink(
                        List.of(new LinkStep.Create(SimulatedLink.LINK), topic)));
        until("all replicas are open", this::allOpen);
    }

    private void startBrokers() {
        decide(new MetadataCommand.CreateCluster(ID));
        for (SimulatedBroker each : machines.all()) {
            // Brokers get their ids in the order of registration, so here in the order of their
            // numbers.
            decide(
                    new MetadataCommand.RegisterBroker(
                            each.nodeId(),
                            "none",
                            1,
                            null,
                            each.address(),
                            each.address(),
                            null,
                            "0"));
        }
        machines.all().forEach(SimulatedBroker::start);
        until("all brokers serve", this::allServe);
    }

    private void create(TopicId id, int from, int to) {
        decide(
                new MetadataCommand.CreateTopic(
                        machines.settings().partition(from).topic(),
                        id,
                        to - from,
                        Settings.REPLICAS,
                        assignments(from, to),
                        configs(id)));
    }

    private Map<String, String> configs(TopicId id) {
        int minIsr = machines.settings().minIsr();
        Map<String, String> configs =
                new HashMap<>(
                        Map.of(
                                TopicConfigs.MIN_INSYNC_REPLICAS,
                                // "All replicas" is set higher, so that these seeds test the cap.
                                Integer.toString(minIsr == Settings.REPLICAS ? minIsr + 1 : minIsr),
                                TopicConfigs.FLUSH,
                                machines.settings().flushes() ? "group" : "os",
                                TopicConfigs.SEGMENT_BYTES,
                                Integer.toString(machines.settings().segmentBytes()),
                                // Clocks jump by hours, and producers do not follow them.
                                TopicConfigs.MESSAGE_TIMESTAMP_AFTER_MAX_MS,
                                Long.toString(Long.MAX_VALUE)));
        if (id.equals(Settings.TOPIC_ID)) {
            machines.settings().tiers().ifPresent(tiers -> configs.putAll(tiers.topicConfigs()));
        }
        return configs;
    }

    private List<List<Integer>> assignments(int from, int to) {
        int brokers = machines.settings().brokers();
        List<List<Integer>> assignments = new ArrayList<>();
        for (int partition = from; partition < to; partition++) {
            List<Integer> replicas = new ArrayList<>();
            for (int i = 0; i < Settings.REPLICAS; i++) {
                replicas.add(1 + (partition + i) % brokers);
            }
            assignments.add(replicas);
        }
        return assignments;
    }

    private void decide(MetadataCommand command) {
        if (machines.quorum().apply(command) instanceof CommandResult.Refused refused) {
            throw new Violation(command + " is refused: " + refused.message());
        }
    }

    // ---- time

    /** Runs the next event and checks all invariants. */
    void step() {
        scheduler.step();
        invariants.check();
    }

    /** Runs the simulation for that time. */
    void run(long ms) {
        boolean[] over = {false};
        scheduler.after(ms * 1000, "time is over", () -> over[0] = true);
        while (!over[0]) {
            step();
        }
    }

    /** Runs until a condition holds, which must be soon. */
    void until(String what, BooleanSupplier holds) {
        until(what, START_MS, holds);
    }

    void until(String what, long mostMs, BooleanSupplier holds) {
        long end = scheduler.nowMs() + mostMs;
        while (!holds.getAsBoolean()) {
            if (scheduler.nowMs() > end) {
                throw new Violation("after " + mostMs + " ms not yet: " + what + "; " + state());
            }
            step();
        }
    }

    // ---- parts

    Machines machines() {
        return machines;
    }

    Network network() {
        return machines.network();
    }

    Quorum quorum() {
        return machines.quorum();
    }

    Scheduler scheduler() {
        return scheduler;
    }

    SimulatedBroker broker(int id) {
        return machines.broker(id);
    }

    Invariants invariants() {
        return invariants;
    }

    Clients clients() {
        return clients;
    }

    Counts counts() {
        return counts;
    }

    // ---- state

    PartitionImage decided(int partition) {
        return machines.quorum()
                .image()
                .partition(machines.settings().partition(partition))
                .orElseThrow(() -> new IllegalStateException("there is no topic yet"));
    }

    boolean allServe() {
        return machines.all().stream()
                .allMatch(each -> each.life() != null && each.running().serves());
    }

    /** Whether every broker hosts exactly the replicas that are assigned to it. */
    private boolean allOpen() {
        return machines.all().stream()
                .allMatch(each -> {
                    for (int i = 0; i < machines.settings().partitions(); i++) {
                        if (each.life() == null
                                || (each.running().partition(i) != null)
                                        != decided(i).replicas().contains(each.id())) {
                            return false;
                        }
                    }
                    return true;
                });
    }

    /** Whether all replicas are in sync, equal, and committed up to their ends. */
    boolean isSettled() {
        if (!allServe() || !allOpen()) {
            return false;
        }
        for (int i = 0; i < machines.settings().partitions(); i++) {
            PartitionImage image = decided(i);
            if (!image.hasLeader() || image.isr().size() != image.replicas().size()) {
                return false;
            }
            long end = broker(image.leader()).running().logEnd(i);
            for (SimulatedBroker each : machines.replicasOf(i)) {
                Partition replica = each.running().partition(i);
                if (replica == null
                        || replica.log().logEndOffset() != end
                        || replica.highWatermark() != end) {
                    return false;
                }
            }
        }
        return true;
    }

    /** Whether the cluster is settled and every broker knows that, so every replica can be read. */
    boolean allKnowFullIsr() {
        return isSettled()
                && machines.all().stream()
                        .allMatch(each -> each.running().hasActedOn(quorum().lastIndex()));
    }

    /** The state of all brokers, for people. */
    String state() {
        StringBuilder state = new StringBuilder();
        for (int i = 0; i < machines.settings().partitions(); i++) {
            PartitionImage image = decided(i);
            state.append("%s: %s;".formatted(machines.settings().partition(i), image));
            for (SimulatedBroker each : machines.all()) {
                BrokerLife life = each.life();
                Partition replica = life == null ? null : life.partition(i);
                state.append(
                        replica == null
                                ? " broker %d down;".formatted(each.id())
                                : " broker %d: stable %d, high watermark %d, flushed %d, log end %d;"
                                        .formatted(
                                                each.id(),
                                                replica.lastStableOffset(),
                                                replica.highWatermark(),
                                                replica.log().flushedOffset(),
                                                replica.log().logEndOffset()));
            }
        }
        return state.toString();
    }
}
