package io.mlog.benchmarks;

import io.mlog.benchmarks.ClientProgram.Records;
import io.mlog.benchmarks.Setup.Row;
import io.mlog.benchmarks.Workload.Consume;
import io.mlog.benchmarks.Workload.Produce;
import io.mlog.benchmarks.brokers.Cluster;
import java.nio.file.Path;
import java.util.List;

/**
 * All rows of the comparison, by the brokers they need.
 *
 * @param kafkaTool writes to one partition
 * @param inTurn writes to many, and measures latencies below a millisecond
 * @param launcher {@code bin/mlog}, for the loads that produce and consume at once
 * @param scale of the number of records, 1.0 for the full size
 */
record Rows(ClientProgram kafkaTool, ClientProgram inTurn, Path launcher, double scale) {
    private static final double MIXED_SECONDS = 10;
    private static final String MIXED_3 = "mixed-3";

    /** After a warm-up of 10 s, brokers on two cores still compile much of their code. */
    private static final int WARM_UPS = 2;

    /** Three brokers and the clients compile their code on the same cores, which takes longer. */
    private static final int CLUSTER_WARM_UPS = 4;

    private static final String BATCHED = "acks=all batch.size=65536 linger.ms=5";

    private static final String TRANSACTIONAL = "acks=all transactional.id=benchmark";
    private static final Records WARM_UP = new Records("warm-up", 1, 300_000, 100, 0, "acks=1");
    private static final Records SMALL =
            new Records("small", 1, 3_000_000, 100, 0, "acks=1 batch.size=16384 linger.ms=5");
    static final Records LARGE = new Records("large", 1, 1_000_000, 1024, 0, BATCHED);
    static final Records SINGLE =
            new Records("single", 1, 200_000, 100, 0, "acks=1 batch.size=0 linger.ms=0");
    static final Records STEADY =
            new Records("steady", 1, 20_000, 1024, 2_000, "acks=all linger.ms=0");

    private static final Records NEIGHBOUR =
            new Records("neighbour", 6, 40_000, 1024, 2_000, "acks=all linger.ms=0");
    private static final Records PARTITIONS =
            new Records("partitions", 1_000, 2_000_000, 200, 0, "acks=all");

    private static final Records LARGE_3 = new Records("large-3", 1, 500_000, 1024, 0, BATCHED);
    private static final Records SINGLE_3 =
            new Records("single-3", 1, 100_000, 100, 0, "acks=all batch.size=0 linger.ms=0");
    private static final Records STEADY_3 =
            new Records("steady-3", 1, 40_000, 1024, 2_000, "acks=all linger.ms=0");

    private static final Records TRANSACTIONS =
            new Records("transactions", 1, 10_000, 100, 0, TRANSACTIONAL);
    private static final Records TRANSACTIONS_3 =
            new Records("transactions-3", 1, 10_000, 100, 0, TRANSACTIONAL);

    List<Setup> setups() {
        return List.of(
                oneBroker(),
                mixed(),
                manyPartitions(),
                transactions(),
                threeBrokers(),
                neighbour());
    }

    /** What brokers take before any load that counts, so that their code is compiled. */
    Produce warmUp() {
        return new Produce(kafkaTool, WARM_UP.scaled(scale));
    }

    private Setup oneBroker() {
        return new Setup(
                1,
                List.of(
                        new Row("start", "start to first answer, s", Rows::startSeconds),
                        new Row("start", "CPU of the start, s", Rows::cpuSeconds),
                        new Row("start", "RSS idle, MiB", Rows::rssMiB)),
                List.of(
                        row("3 M x 100 B, acks=1, 16 KB batches", kafkaTool, SMALL),
                        row("1 M x 1 KB, acks=all, 64 KB batches", kafkaTool, LARGE),
                        row("200 k x 100 B unbatched, acks=1", kafkaTool, SINGLE),
                        row("1 KB at 2,000/s, acks=all", inTurn, STEADY),
                        new Row(
                                "consume",
                                "consume 1 M x 1 KB",
                                new Consume(new Produce(kafkaTool, LARGE.scaled(scale)))::measure),
                        new Row("memory", "RSS after load, MiB", Rows::rssMiB)));
    }

    private Setup mixed() {
        return new Setup(
                1,
                List.of(),
                List.of(
                        mixed("mixed-16", "mixed: 1 KB at 5,000/s, 16 partitions", 16, 5000, 1000),
                        mixed(
                                "mixed-100",
                                "mixed: 1 KB at 5,000/s, 100 partitions",
                                100,
                                5000,
                                1000),
                        mixed("mixed-1", "mixed: 1 KB at 2,000/s, 1 partition", 1, 2000, 1000),
                        mixed(
                                "mixed-1000",
                                "mixed: 200 B at 5,000/s, 1,000 partitions",
                                1000,
                                5000,
                                200)));
    }

    private Row mixed(String name, String title, int partitions, int perSecond, int bytes) {
        double seconds = MIXED_SECONDS * scale;
        double warmUp = seconds * (name.equals(MIXED_3) ? CLUSTER_WARM_UPS : WARM_UPS);
        MixedLoad load =
                new MixedLoad(launcher, name, partitions, perSecond, bytes, warmUp, seconds);
        return new Row(name, title, load::measure);
    }

    private Setup manyPartitions() {
        return new Setup(
                1,
                List.of(),
                List.of(
                        row(
                                "2 M x 200 B to 1,000 partitions in turn, acks=all",
                                inTurn,
                                PARTITIONS)));
    }

    private Setup neighbour() {
        return new Setup(
                1,
                List.of(),
                List.of(
                        new Row(
                                NEIGHBOUR.topic(),
                                "beside a writer of gigabytes: longest wait at 2,000/s, ms",
                                new Neighbour(new Produce(inTurn, NEIGHBOUR.scaled(scale)))
                                        ::measure)));
    }

    private Setup transactions() {
        return new Setup(
                1,
                List.of(),
                List.of(row("1,000 transactions of 10 records", inTurn, TRANSACTIONS)));
    }

    private Setup threeBrokers() {
        return new Setup(
                3,
                List.of(),
                List.of(
                        row("3 brokers: 500 k x 1 KB, acks=all, 64 KB batches", kafkaTool, LARGE_3),
                        row("3 brokers: 100 k x 100 B unbatched, acks=all", kafkaTool, SINGLE_3),
                        row("3 brokers: 1 KB at 2,000/s, acks=all", inTurn, STEADY_3),
                        mixed(
                                MIXED_3,
                                "3 brokers, mixed: 1 KB at 2,000/s, 16 partitions",
                                16,
                                2000,
                                1000),
                        row(
                                "3 brokers: 1,000 transactions of 10 records",
                                inTurn,
                                TRANSACTIONS_3)));
    }

    private Row row(String title, ClientProgram program, Records records) {
        return new Row(
                records.topic(), title, new Produce(program, records.scaled(scale))::measure);
    }

    private static Measurement startSeconds(Cluster brokers) {
        return Measurement.ofValue(brokers.startSeconds());
    }

    private static Measurement cpuSeconds(Cluster brokers) throws java.io.IOException {
        return Measurement.ofCpu(brokers.cpuSeconds());
    }

    private static Measurement rssMiB(Cluster brokers) throws java.io.IOException {
        return Measurement.ofValue((double) brokers.rssMiB());
    }
}
