package io.mlog.simulation;

import io.mlog.records.BatchHeader;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/**
 * One run: a cluster with clients, and faults that the seed chooses, for a minimum number of
 * events; then all faults are repaired, and the cluster must settle without lost records. The same
 * seed gives the same run. Negative seeds have transactions. Seeds at least {@link
 * #FIRST_BALANCING_SEED} away from 0 have more brokers than replicas, and the balancer. Adding
 * {@link #FIRST_TIERING_SEED} to that distance adds a remote store. Seeds from {@link
 * #FIRST_LINK_SEED} on have a cluster link, and none of these features. Seeds from {@link
 * #FIRST_UNDELETION_SEED} on delete and undelete the topic instead.
 */
public final class Simulation {
    static final long FIRST_BALANCING_SEED = 1L << 50;
    static final long FIRST_TIERING_SEED = 1L << 52;
    static final long FIRST_LINK_SEED = 1L << 54;
    static final long FIRST_UNDELETION_SEED = 1L << 56;

    private static final long SETTLE_MS = 60_000;
    private static final int PRODUCERS = 2;
    private static final int CONSUMERS = 2;
    private static final int APPLICATIONS = 3;

    /** One of so many runs without transactions deletes records. */
    private static final int DELETING_EVERY = 3;

    /** One of so many runs with a remote store and without transactions has a compacted topic. */
    private static final int COMPACTED_EVERY = 5;

    /** One of so many runs without further features corrupts batches. */
    private static final int CORRUPTING_EVERY = 10;

    /** One of so many runs with a remote store and without transactions steps one clock. */
    private static final int STEPPING_EVERY = 7;

    /** A run with transactions, the balancer or a remote store has so many times the events. */
    private static final int LONGER = 6;

    private final long seed;
    private final int leastEvents;
    private final Trace trace;
    private final Settings settings;
    private final Cluster cluster;
    private final Faults faults;
    private final Optional<SimulatedBalancing> balancing;
    private final Optional<TierFaults> tierFaults;
    private final List<VirtualProducer> producers = new ArrayList<>();
    private final List<TransactionalApplication> applications = new ArrayList<>();

    /**
     * The result of a run.
     *
     * @param failure the violated invariant, empty when there was none
     * @param traceHash the same for the same seed
     * @param trace the events, if requested
     */
    public record Outcome(long seed, String failure, long traceHash, List<String> trace) {
        public Outcome {
            trace = List.copyOf(trace);
        }

        /** Whether all invariants held. */
        public boolean isGood() {
            return failure.isEmpty();
        }
    }

    private Simulation(long seed, int leastEvents, boolean keepsTrace) {
        SplittableRandom random = new SplittableRandom(seed);
        this.seed = seed;
        boolean special = seed >= FIRST_LINK_SEED;
        boolean tiers = !special && Math.abs(seed) >= FIRST_TIERING_SEED;
        boolean balances = !special && Math.abs(seed) % FIRST_TIERING_SEED >= FIRST_BALANCING_SEED;
        this.leastEvents =
                seed < 0 || balances || tiers || special ? LONGER * leastEvents : leastEvents;
        this.trace = new Trace(keepsTrace);
        Settings chosen = Settings.chosenBy(random);
        if (balances) {
            chosen = chosen.withBrokers(Settings.REPLICAS + 1 + random.nextInt(3));
        }
        if (tiers) {
            TierSettings tier =
                    TierSettings.chosenBy(
                            random, seed < 0, seed > 0 && seed % COMPACTED_EVERY == 0);
            chosen = chosen.withTiers(seed % STEPPING_EVERY == 3 ? tier.withClockSteps() : tier);
        }
        this.settings = seed < 0 ? chosen.withCoordinators(1 + random.nextInt(2)) : chosen;
        this.cluster = new Cluster(settings, random, trace, seed >= FIRST_UNDELETION_SEED);
        this.faults =
                new Faults(
                        cluster.machines(),
                        cluster.invariants(),
                        cluster.counts(),
                        random.split(),
                        special || settings.hasLongOperations());
        this.balancing =
                balances
                        ? Optional.of(
                                new SimulatedBalancing(
                                        cluster.machines(), cluster.counts(), random.split()))
                        : Optional.empty();
        this.tierFaults = settings.tiers().map(_ -> new TierFaults(cluster, random.split()));
    }

    /**
     * Runs a seed.
     *
     * @param leastEvents before all faults are repaired
     * @param keepsTrace whether the outcome has the text of the trace
     * @param totals the run's counts are added to it
     */
    static Outcome run(long seed, int leastEvents, boolean keepsTrace, Counts totals) {
        Simulation run = new Simulation(seed, leastEvents, keepsTrace);
        String failure = run.failure();
        Counts counts = run.cluster.counts();
        counts.one(Counts.Kind.RUNS);
        counts.add(Counts.Kind.EVENTS, run.cluster.scheduler().executed());
        totals.add(counts);
        return new Outcome(seed, failure, run.trace.hash(), run.trace.lines());
    }

    /** Runs a seed and returns only its failure; empty when there is none. */
    public static String failureOf(long seed, int leastEvents) {
        return run(seed, leastEvents, false, new Counts()).failure();
    }

    private String failure() {
        try {
            runAll();
            return "";
        } catch (Violation broken) {
            return "seed %d, event %d: %s"
                    .formatted(seed, cluster.scheduler().executed(), broken.getMessage());
        } catch (RuntimeException | Error bug) {
            return "seed %d, event %d: %s at %s"
                    .formatted(
                            seed,
                            cluster.scheduler().executed(),
                            bug,
                            List.of(bug.getStackTrace())
                                    .subList(0, Math.min(12, bug.getStackTrace().length)));
        }
    }

    private void runAll() {
        trace.note(() -> "seed " + seed + ": " + settings);
        if (seed >= FIRST_UNDELETION_SEED) {
            runUndeletions();
            return;
        }
        if (seed >= FIRST_LINK_SEED) {
            runLinked();
            return;
        }
        cluster.start();
        if (settings.hasTransactions()) {
            beginTransactions();
        } else {
            beginClients(settings.isIdempotent());
        }
        Optional<Corruptions> corruptions =
                seed > 0 && seed < FIRST_BALANCING_SEED && seed % CORRUPTING_EVERY == 3
                        ? Optional.of(new Corruptions(cluster, new SplittableRandom(seed)))
                        : Optional.empty();
        corruptions.ifPresent(Corruptions::begin);
        Optional<ClockSteps> steps =
                settings.hasClockSteps()
                        ? Optional.of(new ClockSteps(cluster, new SplittableRandom(seed)))
                        : Optional.empty();
        steps.ifPresent(ClockSteps::begin);
        balancing.ifPresent(SimulatedBalancing::begin);
        faults.begin();
        tierFaults.ifPresent(TierFaults::begin);
        long least = cluster.scheduler().executed() + leastEvents;
        while (cluster.scheduler().executed() < least) {
            cluster.step();
            if (settings.hasLongOperations()) {
                faults.betweenSteps();
            }
        }
        faults.end();
        tierFaults.ifPresent(TierFaults::end);
        steps.ifPresent(ClockSteps::end);
        balancing.ifPresent(SimulatedBalancing::endFaults);
        corruptions.ifPresent(Corruptions::awaitRepairs);
        cluster.until("heals", SETTLE_MS, () -> isHealed());
        balancing.ifPresent(each -> each.checkMovesStop(cluster, SETTLE_MS));
        if (settings.hasTransactions()) {
            TransactionsAtRest rest = new TransactionsAtRest(cluster);
            rest.awaitStable();
            cluster.until(
                    "every application commits again",
                    () -> applications.stream().allMatch(TransactionalApplication::isDone));
            rest.check();
        }
        cluster.invariants().checkAtRest();
        if (settings.isTiered()) {
            checkTier();
        }
    }

    /** The producers start early, and retry until the topic is promoted. */
    private void runLinked() {
        SimulatedLink link = new SimulatedLink(cluster, cluster.clients().random());
        link.begin();
        for (int partition = 0; partition < settings.partitions(); partition++) {
            producers.add(new VirtualProducer(cluster.clients(), partition, partition));
            producers.getLast().begin();
        }
        faults.begin();
        for (int event = 0; event < leastEvents; event++) {
            cluster.step();
            faults.betweenSteps();
        }
        faults.end();
        cluster.until("the topic is promoted", SETTLE_MS, link::isPromoted);
        cluster.until("heals", SETTLE_MS, this::isHealed);
        cluster.invariants().checkAtRest();
        link.checkAtRest();
    }

    /** A topic forgets its producers under another name, so those runs have no idempotent ones. */
    private void runUndeletions() {
        boolean renames = seed % 2 == 1;
        cluster.start();
        MistakenDeletions deletions =
                new MistakenDeletions(cluster, faults, new SplittableRandom(seed), renames);
        beginClients(!renames);
        deletions.begin();
        faults.begin();
        for (int event = 0; event < leastEvents; event++) {
            cluster.step();
            faults.betweenSteps();
        }
        faults.end();
        deletions.end();
        cluster.until("heals", SETTLE_MS, () -> deletions.isDone() && isHealed());
        cluster.invariants().checkAtRest();
        deletions.checkAtRest();
    }

    private void checkTier() {
        TierAtRest rest = new TierAtRest(cluster);
        RandomGenerator random = cluster.clients().random();
        if (random.nextInt(3) == 0) {
            rest.awaitUploads();
            new LossOfAllDisks(cluster, random).strike();
        }
        producers.forEach(VirtualProducer::repeatLastBatch);
        cluster.until("repeated batches are acknowledged", SETTLE_MS, this::isHealed);
        rest.checkRecords();
        rest.checkNoOrphans();
        cluster.until("late requests are replicated", SETTLE_MS, this::isHealed);
        cluster.invariants().checkAtRest();
        if (!settings.balances() && random.nextInt(3) == 0) {
            rest.checkTopicDeletion();
        }
    }

    private boolean isHealed() {
        if (cluster.clients().writing()) {
            cluster.clients().stopWriting();
        }
        return producers.stream().allMatch(VirtualProducer::isDone) && cluster.isSettled();
    }

    private void beginTransactions() {
        for (int i = 1; i <= APPLICATIONS; i++) {
            applications.add(new TransactionalApplication(cluster.clients(), "shop-" + i));
            applications.getLast().begin();
        }
        for (int partition = 0; partition < settings.clientPartitions(); partition++) {
            new StableConsumer(cluster.clients(), partition).begin();
            new AcksOneProducer(cluster.clients(), partition).begin();
        }
    }

    private void beginClients(boolean idempotent) {
        for (int partition = 0; partition < settings.partitions(); partition++) {
            for (int i = 1; i <= PRODUCERS; i++) {
                VirtualProducer producer =
                        new VirtualProducer(
                                cluster.clients(),
                                partition,
                                idempotent ? 10L * partition + i : BatchHeader.NO_PRODUCER_ID);
                producers.add(producer);
                producer.begin();
            }
            for (int i = 1; i <= CONSUMERS; i++) {
                new VirtualConsumer(cluster.clients(), partition, 10 * partition + i).begin();
            }
            new AcksOneProducer(cluster.clients(), partition).begin();
            if (seed % DELETING_EVERY == DELETING_EVERY - 1) {
                List<VirtualProducer> own =
                        producers.subList(producers.size() - PRODUCERS, producers.size());
                new RecordDeleter(cluster.clients(), partition, own).begin();
            }
        }
    }
}
