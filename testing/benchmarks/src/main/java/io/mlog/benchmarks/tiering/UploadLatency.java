package io.mlog.benchmarks.tiering;

import io.mlog.benchmarks.InTurnProducer;
import io.mlog.benchmarks.Measurement;
import io.mlog.benchmarks.Table;
import io.mlog.benchmarks.brokers.Cluster;
import io.mlog.benchmarks.brokers.WorkFolder;
import io.mlog.benchmarks.tiering.Rounds.Turn;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.OffsetSpec;

/**
 * A producer writes at a steady rate to a broker without a remote store, and to brokers that upload
 * the records. All have default settings, so an upload starts whenever a full object is waiting.
 */
final class UploadLatency {
    private static final double MOST_P99_RATIO = 1.5;

    private final Rounds rounds;
    private final int rate;
    private final int records;

    UploadLatency(Rounds rounds, int rate, int seconds) {
        this.rounds = rounds;
        this.rate = rate;
        this.records = rate * seconds;
    }

    void compare(Brokers brokers, WorkFolder otherDisk) throws Exception {
        try (LoopbackS3 bucket = new LoopbackS3(otherDisk.fresh())) {
            compare(brokers, otherDisk, bucket);
        }
    }

    private void compare(Brokers brokers, WorkFolder otherDisk, LoopbackS3 bucket)
            throws Exception {
        TieredTopic plain = new TieredTopic(brokers.mlog(List.of()));
        plain.create(Map.of());
        List<Turn> turns =
                List.of(
                        new Turn("no store", () -> produce(plain)),
                        uploading(
                                "store on the log's disk",
                                brokers.mlog(Brokers.storeFlags(brokers.newDirectory()))),
                        uploading(
                                "store on " + otherDisk.fileSystem(),
                                brokers.mlog(Brokers.storeFlags(otherDisk.fresh()))),
                        uploading("store in S3", brokers.mlog(bucket.brokerFlags())));
        String row = "produce %d records of 1 KiB per second".formatted(rate);
        Table table = rounds.run(row, turns);
        for (Turn turn : turns.subList(1, turns.size())) {
            Rounds.printAtMost(
                    "Relative p99, " + turn.broker(),
                    table.ratio(row, turn.broker(), Measurement::p99Ms),
                    MOST_P99_RATIO);
        }
    }

    /** The turn ends when no upload is due, so none disturbs the next broker's turn. */
    private Turn uploading(String name, Cluster broker) throws InterruptedException {
        TieredTopic topic = new TieredTopic(broker);
        topic.create(Map.of("remote.storage.enable", "true"));
        return new Turn(
                name,
                () -> {
                    Measurement result = produce(topic);
                    broker.await("all full objects are uploaded", () -> isUploaded(topic));
                    return result;
                });
    }

    private static boolean isUploaded(TieredTopic topic)
            throws InterruptedException, ExecutionException {
        long waiting = topic.offset(OffsetSpec.latest()) - topic.offset(OffsetSpec.latestTiered());
        return waiting < TieredTopic.OBJECT_RECORDS;
    }

    private Measurement produce(TieredTopic topic) throws Exception {
        try (var producer = topic.broker().producer("acks=all linger.ms=0 batch.size=65536")) {
            // The first record waits for the connection and the producer ID.
            topic.write(producer, new InTurnProducer(1, 0));
            InTurnProducer load = new InTurnProducer(records, rate);
            double cpuBefore = topic.broker().cpuSeconds();
            double seconds = topic.write(producer, load);
            double cpuSeconds = topic.broker().cpuSeconds() - cpuBefore;
            int[] sorted = load.latenciesMicros().sorted().toArray();
            return new Measurement(
                    cpuSeconds,
                    records / seconds,
                    InTurnProducer.percentileMs(sorted, 50),
                    InTurnProducer.percentileMs(sorted, 99));
        }
    }
}
