package io.mlog.partitions;

import io.mlog.core.clock.DeletionClock;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.producer.ProducerAccount;
import io.mlog.core.producer.ProducerAccount.Pressure;
import io.mlog.core.producer.ProducerStates;
import io.mlog.model.TopicPartition;
import io.mlog.services.memory.MemoryBudget;
import io.mlog.services.memory.MemoryKind;
import io.mlog.services.memory.UserParts;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the producer state of all partitions of a broker within its share of the {@link
 * MemoryBudget}. The limit is the share on the smallest broker, divided by {@link
 * ReplicaSetShares}.
 *
 * <pre>
 * above  70 % of the limit  producers that are idle beyond the retry window are evicted
 * above  85 %               the leader rejects new producers
 * above  90 %               the leader also rejects evicted producers that return
 * up to  95 %               rejected producers of authenticated users share a reserve of 5 %
 *         5 %               is reserved in equal parts for partitions with few producers
 *         5 %               is for guards and late starts
 * above 100 % of the share  replayed producers with old timestamps are evicted
 * above 200 %               any replayed producer may be evicted
 * </pre>
 *
 * <p>Any thread. The monitor is taken under a partition's lock, and never the other way round. A
 * batch of a known idempotent producer takes it only when the partition's table changes its size.
 */
public final class ProducerBudget {
    /** How often {@link #sweep} is called. */
    public static final long SWEEP_MS = 1000;

    private static final Logger LOG = LoggerFactory.getLogger(ProducerBudget.class);
    private static final MemoryKind KIND = MemoryKind.PRODUCERS;
    private static final double EVICT_ABOVE = 0.70;
    private static final double NEW_BELOW = 0.85;
    private static final double CONTINUING_BELOW = 0.90;
    private static final double USERS_BELOW = 0.95;
    private static final double FOR_USERS = 0.05;
    private static final double RESERVED = 0.05;
    private static final double FOR_STARTS = 0.05;

    /** What a producer counts against its user's part of the reserve. */
    private static final int PRODUCER_BYTES = 24;

    /** Every partition has room for about twenty producers. */
    private static final int LEAST_BYTES = 1024;

    /** A guard or a late start, with its entry in a linked hash map. */
    private static final int START_BYTES = 112;

    private static final int LEAST_STARTS = 4;

    /** A partition's snapshot and its compaction unpack all its producers at once. */
    private static final int SHARE_BYTES_PER_PRODUCER_OF_A_PARTITION = 512;

    private static final long WARN_EVERY_MS = 60_000;

    private final MemoryBudget memory;
    private final Supplier<MetadataImage> metadata;
    private final long expirationMs;
    private final DeletionClock deletionClock;

    // All guarded by this.
    private final Set<Account> accounts = new LinkedHashSet<>();
    private final Map<Set<Integer>, ReplicaSet> sets = new HashMap<>();
    private final ReplicaSet ungrouped = new ReplicaSet();
    private final ReplicaSetShares shares = new ReplicaSetShares(MetadataImage.EMPTY);
    private @Nullable MetadataImage groupedBy;
    private long usedBytes;
    private Pressure worstSinceSweep = Pressure.NONE;
    private boolean rejectedSinceWarning;
    private long warnedMs = -WARN_EVERY_MS;

    /** Written under the monitor. */
    private volatile boolean tooManyStarts;

    private long starts;

    /** The partitions that have their replicas on the same brokers. */
    private static final class ReplicaSet {
        final double fraction;
        final int partitions;
        final UserParts users;
        long usedBytes;

        ReplicaSet() {
            this(1, 1, new UserParts());
        }

        ReplicaSet(double fraction, int partitions, UserParts users) {
            this.users = users;
            this.fraction = fraction;
            this.partitions = partitions;
        }
    }

    /** For a clock that needs no confirmation. */
    public ProducerBudget(
            MemoryBudget memory, Supplier<MetadataImage> metadata, long expirationMs) {
        this(memory, metadata, expirationMs, DeletionClock.UNCHECKED);
    }

    /**
     * @param expirationMs how long an idle producer is remembered while there is room
     */
    public ProducerBudget(
            MemoryBudget memory,
            Supplier<MetadataImage> metadata,
            long expirationMs,
            DeletionClock deletionClock) {
        this.memory = memory;
        this.metadata = metadata;
        this.expirationMs = expirationMs;
        this.deletionClock = deletionClock;
    }

    /** The empty producer state of a partition. Close its account when the partition is gone. */
    public synchronized ProducerStates open(TopicPartition name) {
        Account account = new Account(name);
        accounts.add(account);
        groupedBy = null;
        int most = mostInPartition(memory.shareBytes(KIND));
        ProducerStates states = new ProducerStates(most + most / 4, expirationMs, account);
        states.expireBy(deletionClock);
        return states;
    }

    /** Evicts producers, on leaders and followers alike, while the broker holds too many. */
    public void sweep(HostedPartitions hosted, long nowMs) {
        for (long idleMs = ProducerStates.RETRY_WINDOW_MS << 8;
                idleMs >= ProducerStates.RETRY_WINDOW_MS;
                idleMs /= 2) {
            long longerThanMs = idleMs;
            if (!evict(hosted, crowded(), states -> states.evictIdle(longerThanMs, nowMs))) {
                break;
            }
        }
        Pressure worst = takeWorstPressure();
        if (worst != Pressure.NONE) {
            evict(hosted, names(account -> account.bytes > 0), states -> states.shed(worst, nowMs));
        }
        if (tooManyStarts) {
            evict(hosted, names(account -> account.starts > 0), states -> {});
        }
        warn(worst, nowMs);
    }

    private static boolean evict(
            HostedPartitions hosted,
            List<TopicPartition> names,
            Consumer<ProducerStates> eviction) {
        for (TopicPartition name : names) {
            Partition partition = hosted.find(name);
            if (partition != null) {
                partition.maintenance().evictProducers(eviction);
            }
        }
        return !names.isEmpty();
    }

    /** The partitions whose idle producers must go. */
    private synchronized List<TopicPartition> crowded() {
        if (usedBytes <= LEAST_BYTES) {
            return List.of();
        }
        group();
        boolean all = usedBytes > EVICT_ABOVE * memory.shareBytes(KIND);
        if (!all && sets.values().stream().noneMatch(this::isCrowded)) {
            return List.of();
        }
        return names(account -> account.bytes > LEAST_BYTES && (all || isCrowded(account.set)));
    }

    private boolean isCrowded(ReplicaSet set) {
        return set.usedBytes > EVICT_ABOVE * limitOf(set);
    }

    private synchronized List<TopicPartition> names(Predicate<Account> wanted) {
        return accounts.stream().filter(wanted).map(account -> account.name).toList();
    }

    /** A replay relieves itself, so the pressure may be gone while its old producers are not. */
    private synchronized Pressure takeWorstPressure() {
        Pressure worst = worstSinceSweep;
        worstSinceSweep = Pressure.NONE;
        return worst;
    }

    private synchronized void warn(Pressure worst, long nowMs) {
        if ((worst == Pressure.NONE && !rejectedSinceWarning)
                || Math.abs(nowMs - warnedMs) < WARN_EVERY_MS) {
            return;
        }
        Map<String, Long> byTopic = new HashMap<>();
        accounts.forEach(account -> byTopic.merge(account.name.topic(), account.bytes, Long::sum));
        LOG.warn(
                "{}. Producer state uses {} bytes on this broker, and the limit is {} bytes. Topic '{}' has the most: delete that topic if it is not needed, {}. Producers that are idle for {} minutes are evicted automatically.",
                worst == Pressure.NONE
                        ? "New producers are rejected"
                        : "Producer state exceeded its share of memory, so the oldest producers that were replayed from the logs may be evicted",
                usedBytes,
                memory.admissionBytes(KIND),
                byTopic.entrySet().stream()
                        .max(Map.Entry.comparingByValue())
                        .map(Map.Entry::getKey)
                        .orElse(""),
                KIND.remedy(),
                ProducerStates.RETRY_WINDOW_MS / 60_000);
        warnedMs = nowMs;
        rejectedSinceWarning = false;
    }

    /** Assigns the partitions to their replica sets, if the metadata has changed. */
    @SuppressWarnings("ReferenceEquality") // comparing the contents would cost more than grouping
    private void group() {
        MetadataImage image = metadata.get();
        if (image == groupedBy) {
            return;
        }
        boolean grouped = groupedBy != null;
        groupedBy = image;
        // New leaders and ISRs must not make an event loop visit every partition.
        if (!shares.follow(image) && grouped) {
            return;
        }
        Map<Set<Integer>, ReplicaSet> before = Map.copyOf(sets);
        sets.clear();
        for (Account account : accounts) {
            account.set =
                    sets.computeIfAbsent(
                            image.partition(account.name)
                                    .map(partition -> Set.copyOf(partition.replicas()))
                                    .orElse(Set.of()),
                            brokers ->
                                    new ReplicaSet(
                                            shares.fraction(brokers),
                                            shares.partitions(brokers),
                                            before.getOrDefault(brokers, new ReplicaSet()).users));
            account.set.usedBytes += account.bytes;
        }
    }

    private long limitOf(ReplicaSet set) {
        return (long) (set.fraction * memory.admissionBytes(KIND));
    }

    private static int mostInPartition(long shareBytes) {
        return Math.clamp(
                shareBytes / SHARE_BYTES_PER_PRODUCER_OF_A_PARTITION,
                2 * ProducerStates.MOST_IDLE,
                4_000_000);
    }

    private synchronized Pressure pressure() {
        long share = memory.shareBytes(KIND);
        if (usedBytes <= share) {
            return Pressure.NONE;
        }
        return usedBytes <= 2 * share ? Pressure.OVER_SHARE : Pressure.CRITICAL;
    }

    private synchronized long partOfShare(double fraction) {
        return (long) (fraction * memory.shareBytes(KIND) / Math.max(1, accounts.size()));
    }

    private synchronized void resize(Account account, long bytes, int newStarts) {
        if (!accounts.contains(account)) {
            return;
        }
        long more = bytes - account.bytes;
        int moreStarts = newStarts - account.starts;
        account.bytes = bytes;
        account.starts = newStarts;
        account.set.usedBytes += more;
        usedBytes += more;
        starts += moreStarts;
        memory.add(KIND, more + (long) START_BYTES * moreStarts);
        tooManyStarts = START_BYTES * starts > FOR_STARTS * memory.shareBytes(KIND);
        if (more > 0 && pressure().compareTo(worstSinceSweep) > 0) {
            worstSinceSweep = pressure();
        }
    }

    /** The limit that leaves no room for another producer in this partition; 0 if there is room. */
    private synchronized long reachedLimit(Account account, double below) {
        group();
        long limit = limitOf(account.set);
        long reached = 0;
        if (account.bytes >= RESERVED * limit / account.set.partitions) {
            if (account.set.usedBytes >= below * limit) {
                reached = Math.max(1, limit);
            } else if (usedBytes >= below * memory.shareBytes(KIND)) {
                reached = memory.shareBytes(KIND);
            }
        }
        return reached;
    }

    /** The limit that leaves no room even in the user's part of the reserve; 0 if there is room. */
    private synchronized long admit(Account account, String principal, double below) {
        long reached = reachedLimit(account, below);
        ReplicaSet set = account.set;
        long limit = limitOf(set);
        long share = memory.shareBytes(KIND);
        if (reached == 0) {
            if (set.usedBytes < NEW_BELOW * limit && usedBytes < NEW_BELOW * share) {
                set.users.dropClaims();
            }
            return 0;
        }
        long free =
                (long)
                        Math.min(
                                USERS_BELOW * limit - set.usedBytes,
                                USERS_BELOW * share - usedBytes);
        if (!set.users.admits(principal, PRODUCER_BYTES, free, (long) (FOR_USERS * limit))) {
            return reached;
        }
        set.users.claim(principal, account, PRODUCER_BYTES, () -> account.bytes);
        return 0;
    }

    private synchronized Optional<String> rejected(String principal, String message) {
        rejectedSinceWarning = true;
        return Optional.of(UserParts.rejection(principal, message));
    }

    /** The fields are written under the budget's monitor. */
    private final class Account implements ProducerAccount {
        private final TopicPartition name;
        private ReplicaSet set = ungrouped;
        private volatile long bytes;
        private volatile int starts;

        /**
         * The reserve above the number of producers; null below it. Guarded by the partition's
         * lock.
         */
        private @Nullable UserParts users;

        /**
         * A transaction's first batch is checked several times. Guarded by the partition's lock.
         */
        private long lastAdmittedId = -1;

        Account(TopicPartition name) {
            this.name = name;
        }

        @Override
        public void holds(long nowBytes) {
            synchronized (ProducerBudget.this) {
                resize(this, nowBytes, starts);
            }
        }

        @Override
        public void holdsStarts(int count) {
            if (count != starts) {
                synchronized (ProducerBudget.this) {
                    resize(this, bytes, count);
                }
            }
        }

        @Override
        public int mostStarts() {
            return tooManyStarts
                    ? Math.clamp(
                            partOfShare(FOR_STARTS) / (2 * START_BYTES),
                            LEAST_STARTS,
                            Integer.MAX_VALUE)
                    : Integer.MAX_VALUE;
        }

        @Override
        public Pressure pressure() {
            return ProducerBudget.this.pressure();
        }

        @Override
        public long fairBytes() {
            return Math.max(LEAST_BYTES, partOfShare(0.5));
        }

        @Override
        public Optional<String> rejection(
                String principal, long producerId, boolean continues, int known) {
            if (bytes < LEAST_BYTES || producerId == lastAdmittedId) {
                return Optional.empty();
            }
            int most = mostInPartition(memory.admissionBytes(KIND));
            int reserve = most / 20;
            if (known < most - reserve) {
                users = null;
            } else if (users == null) {
                users = new UserParts();
            }
            UserParts needed = continues && known < most ? null : users;
            if (needed != null && !needed.admits(principal, 1, most + reserve - known, reserve)) {
                return rejected(
                        principal,
                        "the new producer %d is rejected because the partition has %d active producers, which is the limit for this heap size: %s on every broker"
                                .formatted(producerId, known, KIND.remedy()));
            }
            long limit = admit(this, principal, continues ? CONTINUING_BELOW : NEW_BELOW);
            if (limit > 0) {
                return rejected(
                        principal,
                        MemoryBudget.rejection(KIND, "the new producer " + producerId, limit));
            }
            if (needed != null) {
                needed.add(principal, 1);
            }
            lastAdmittedId = UserParts.isUser(principal) ? producerId : -1;
            return Optional.empty();
        }

        @Override
        public boolean hasRoomForMarker(int known) {
            return bytes < LEAST_BYTES
                    || (known < mostInPartition(memory.admissionBytes(KIND))
                            && reachedLimit(this, NEW_BELOW) == 0);
        }

        @Override
        public void close() {
            synchronized (ProducerBudget.this) {
                resize(this, 0, 0);
                accounts.remove(this);
            }
        }
    }
}
