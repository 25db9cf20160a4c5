package io.mlog.systemtests.chaos;

import io.mlog.client.AdminClient;
import io.mlog.fixtures.Await;
import io.mlog.model.TopicId;
import io.mlog.systemtests.faults.FaultyCluster;
import io.mlog.systemtests.harness.KafkaClients;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.Uuid;

/**
 * The topics, clock and admin clients that the user's operations share. The lock of {@link UserJob}
 * guards all but the atomic and volatile fields.
 */
final class UserState implements AutoCloseable {
    /** Longer than any fault and the recovery from it. */
    static final Duration LIMIT = Duration.ofMinutes(3);

    /** Longer than a broker can be isolated. */
    private static final Duration STALE = Duration.ofSeconds(45);

    final Clusters clusters;
    final FaultyCluster cluster;
    final Random random;
    final List<UserTopic> live = new ArrayList<>();
    final List<UserTopic> deleted = new ArrayList<>();

    /** Rises at the start and at the end of each fault that can destroy kept data. */
    final AtomicLong diskFaults = new AtomicLong();

    /** The sum of the long stops. */
    volatile Duration clockOffset = Duration.ZERO;

    boolean hasStore;
    Admin kafka;
    AdminClient mlog;
    private long serial;

    /** A response that is wrong, unless an isolated broker has served an older state. */
    static final class WrongResponse extends RuntimeException {
        private static final long serialVersionUID = 1;

        WrongResponse(String message) {
            super(message);
        }
    }

    UserState(Clusters clusters, long seed) {
        this.clusters = clusters;
        this.cluster = clusters.main();
        this.random = new Random(seed);
        this.kafka = KafkaClients.admin(cluster.addresses());
        this.mlog = AdminClient.connect(cluster.addresses().split(",", -1));
    }

    /** Replaces the admin clients, after the cluster has grown or was restored. */
    void reconnect() {
        close();
        kafka = KafkaClients.admin(cluster.addresses());
        mlog = AdminClient.connect(cluster.addresses().split(",", -1));
    }

    long nowMs() {
        return System.currentTimeMillis() + clockOffset.toMillis();
    }

    /** A number for a record or a name, which is never returned again. */
    long next() {
        return ++serial;
    }

    <T> Optional<T> pick(List<T> candidates, Predicate<T> condition) {
        List<T> matching = candidates.stream().filter(condition).toList();
        return matching.isEmpty()
                ? Optional.empty()
                : Optional.of(matching.get(random.nextInt(matching.size())));
    }

    /** Whether a disk was full or lost since {@link #diskFaults} had this value. */
    boolean hadDiskFault(long since) {
        return since % 2 == 1 || diskFaults.get() != since;
    }

    /** Repeats a call until it succeeds, as a user does. An {@link AssertionError} is final. */
    <T> T retry(String what, Callable<T> call) {
        AtomicReference<T> result = new AtomicReference<>();
        AtomicLong firstWrong = new AtomicLong(Long.MAX_VALUE);
        Await.until(
                LIMIT,
                what,
                () -> {
                    try {
                        result.set(call.call());
                        return true;
                    } catch (WrongResponse e) {
                        long now = System.nanoTime();
                        if (now - firstWrong.accumulateAndGet(now, Math::min) > STALE.toNanos()) {
                            throw new AssertionError(what + ": " + e.getMessage(), e);
                        }
                        TimeUnit.SECONDS.sleep(1);
                        throw e;
                    }
                });
        return result.get();
    }

    /** Repeats an {@code mlog} command, whose words are separated by spaces, until it succeeds. */
    void command(String words) {
        log("mlog " + words);
        Clusters.retry(cluster, LIMIT, words.split(" ", -1));
    }

    void log(String text) {
        System.out.printf("  user: %s %s%n", Instant.ofEpochMilli(nowMs()), text);
    }

    static TopicId idOf(Uuid id) {
        return new TopicId(id.getMostSignificantBits(), id.getLeastSignificantBits());
    }

    static Uuid uuidOf(TopicId id) {
        return new Uuid(id.mostSignificantBits(), id.leastSignificantBits());
    }

    @Override
    public void close() {
        kafka.close(Duration.ZERO);
        mlog.close();
    }
}
