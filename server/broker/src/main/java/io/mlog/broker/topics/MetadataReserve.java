package io.mlog.broker.topics;

import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.image.BrokerImage;
import io.mlog.core.metadata.image.ConfigOwner;
import io.mlog.core.metadata.image.FromImage;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.MetadataLimits;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.Principals;
import io.mlog.services.memory.MemoryBudget;
import io.mlog.services.memory.MemoryKind;
import io.mlog.services.memory.RegisteredBudgets;
import io.mlog.services.memory.UserParts;
import io.mlog.services.topics.NewTopic;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntSupplier;
import java.util.function.IntToLongFunction;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Keeps one user from taking all memory for partitions and configs. Metadata commands name no user,
 * so the broker that receives a request checks an estimate, and the reserve is the top of the limit
 * that {@link PartitionAdmission} enforces. Any thread.
 */
public final class MetadataReserve {
    private static final int RESERVE_DIVISOR = 20;

    private final Supplier<MetadataImage> metadata;
    private final IntSupplier defaultPartitions;
    private final IntToLongFunction segmentBytes;
    private final FromImage<MetadataFootprint> footprint = MetadataFootprint.tracked();
    private final Limit memory = new Limit();
    private final Limit groups = new Limit();

    /**
     * What a change adds to a topic or a group.
     *
     * @param size the item's size in an image, which the change raises by about {@code amount}
     */
    private record Growth(
            Object item, long amount, MetadataImage before, ToLongFunction<MetadataImage> size) {}

    /** The room under a limit, and the error message at that limit. */
    private record Room(long free, long limit, String rejection) {}

    /**
     * @param segmentBytes the heap of a broker's segments, or 0 if it is not known
     */
    public MetadataReserve(
            Supplier<MetadataImage> metadata,
            IntSupplier defaultPartitions,
            IntToLongFunction segmentBytes) {
        this.metadata = metadata;
        this.defaultPartitions = defaultPartitions;
        this.segmentBytes = segmentBytes;
    }

    /** See {@link io.mlog.services.topics.TopicService#withinPart}. */
    <T> CompletableFuture<T> topic(
            String principal, NewTopic wanted, Supplier<CompletableFuture<T>> change) {
        if (isExempt(principal)) {
            return change.get();
        }
        MetadataImage image = metadata.get();
        String name = wanted.name();
        Map<String, String> configs = image.topic(name).map(TopicImage::configs).orElse(Map.of());
        long partitionBytes = partitionBytes(image, wanted);
        long bytes =
                partitionBytes
                        + MetadataFootprint.configBytes(merged(configs, wanted.configs()))
                        - MetadataFootprint.configBytes(configs);
        return memory.admit(
                principal,
                new Growth(
                        name,
                        bytes,
                        image,
                        now -> now.topic(name).map(MetadataReserve::bytesOf).orElse(0L)),
                room(image, "the change of topic '" + name + "'", partitionBytes == 0),
                change);
    }

    /** The same for a change that sets configs of a group. */
    <T> CompletableFuture<T> group(
            String principal,
            ConfigOwner group,
            Map<String, String> values,
            Supplier<CompletableFuture<T>> change) {
        if (isExempt(principal) || values.isEmpty()) {
            return change.get();
        }
        MetadataImage image = metadata.get();
        ToLongFunction<MetadataImage> size =
                now -> MetadataFootprint.ownerBytes(group, now.configs(group));
        ToLongFunction<MetadataImage> count = now -> now.configs(group).isEmpty() ? 0 : 1;
        long bytes =
                MetadataFootprint.ownerBytes(group, merged(image.configs(group), values))
                        - size.applyAsLong(image);
        int most = MetadataLimits.CONFIG_OWNERS;
        return groups.admit(
                principal,
                new Growth(group, 1 - count.applyAsLong(image), image, count),
                new Room(
                        most - image.configs().size(),
                        most,
                        "at most "
                                + most
                                + " groups can have configs: delete the configs of unused groups"),
                () ->
                        memory.admit(
                                principal,
                                new Growth(group, bytes, image, size),
                                room(image, "the config change", true),
                                change));
    }

    private static boolean isExempt(String principal) {
        return !UserParts.isUser(principal) || principal.equals(Principals.NODE);
    }

    private static Map<String, String> merged(
            Map<String, String> before, Map<String, String> values) {
        Map<String, String> after = new HashMap<>(before);
        after.putAll(values);
        return after;
    }

    private static long bytesOf(TopicImage topic) {
        int count = topic.partitions().size();
        return MetadataFootprint.partitionBytes(
                        topic.name(), count, topic.replicationFactor(), count)
                + MetadataFootprint.configBytes(topic.configs());
    }

    /** For the broker that gets the most replicas; 0 for a count that the controller rejects. */
    private long partitionBytes(MetadataImage image, NewTopic wanted) {
        List<List<Integer>> assigned = wanted.assignments();
        if (!assigned.isEmpty()) {
            Map<Integer, Long> hosted = new HashMap<>();
            assigned.forEach(replicas -> replicas.forEach(id -> hosted.merge(id, 1L, Long::sum)));
            return MetadataFootprint.partitionBytes(
                    wanted.name(),
                    assigned.size(),
                    assigned.getFirst().size(),
                    hosted.values().stream().reduce(0L, Math::max));
        }
        Optional<TopicImage> present = image.topic(wanted.name());
        long total =
                wanted.partitions() == MetadataCommand.DEFAULT
                        ? defaultPartitions.getAsInt()
                        : wanted.partitions();
        long added = total - present.map(topic -> topic.partitions().size()).orElse(0);
        if (added <= 0 || total > MetadataLimits.PARTITIONS_OF_TOPIC) {
            return 0;
        }
        int brokers = Math.max(1, image.brokers().size());
        int factor =
                Math.min(
                        brokers,
                        present.map(TopicImage::replicationFactor)
                                .orElse(
                                        wanted.replicas() > 0
                                                ? wanted.replicas()
                                                : image.defaultsInEffect().replicationFactor()));
        return MetadataFootprint.partitionBytes(
                wanted.name(), added, factor, (added * factor + brokers - 1) / brokers);
    }

    /** That of the fullest broker. */
    private Room room(MetadataImage image, String what, boolean onlyConfigs) {
        MetadataFootprint used = footprint.of(image);
        long leastFree = Long.MAX_VALUE;
        long limit = 0;
        for (BrokerImage broker : image.brokers().values()) {
            long share = MemoryKind.PARTITIONS.shareOf(RegisteredBudgets.bytesOf(broker));
            long free = share - used.bytesOn(broker.id()) - segmentBytes.applyAsLong(broker.id());
            if (onlyConfigs) {
                free =
                        Math.max(
                                free,
                                share / PartitionAdmission.CONFIG_RESERVE_DIVISOR
                                        - used.configBytes());
            }
            if (free < leastFree) {
                leastFree = free;
                limit = share;
            }
        }
        return new Room(
                leastFree, limit, MemoryBudget.rejection(MemoryKind.PARTITIONS, what, limit));
    }

    /** One limit, with the changes that are admitted but not answered. Guarded by its monitor. */
    private final class Limit {
        private final UserParts users = new UserParts();
        private final List<Pending> pending = new ArrayList<>();

        private record Pending(
                Object item, long amount, ToLongFunction<MetadataImage> size, long sizeBefore) {}

        <T> CompletableFuture<T> admit(
                String principal, Growth growth, Room room, Supplier<CompletableFuture<T>> change) {
            if (growth.amount <= 0) {
                return change.get();
            }
            Runnable answered = take(principal, growth, room);
            return answered == null
                    ? CompletableFuture.failedFuture(
                            new MlogException(
                                    ErrorCode.POLICY_VIOLATION,
                                    UserParts.rejection(principal, room.rejection)))
                    : CompletableFuture.completedFuture(change)
                            .thenCompose(Supplier::get)
                            .whenComplete((_, _) -> answered.run());
        }

        private synchronized @Nullable Runnable take(String principal, Growth growth, Room room) {
            long free = room.free - unapplied(growth);
            long reserve = room.limit / RESERVE_DIVISOR;
            long inReserve = Math.max(0, growth.amount - Math.max(0, free - reserve));
            if (inReserve > 0 && !users.admits(principal, inReserve, Math.min(free, reserve))) {
                return null;
            }
            ToLongFunction<MetadataImage> size = growth.size;
            long before = size.applyAsLong(growth.before);
            Pending change = new Pending(growth.item, growth.amount, size, before);
            pending.add(change);
            Runnable release = users.take(principal, inReserve);
            return () -> {
                synchronized (this) {
                    pending.remove(change);
                    release.run();
                    if (inReserve > 0) {
                        users.claim(
                                principal,
                                growth.item,
                                inReserve,
                                () -> size.applyAsLong(metadata.get()) - before);
                    }
                }
            };
        }

        /** What changes of other items will add. Clients that create the same topic count once. */
        private long unapplied(Growth next) {
            Map<Object, Long> byItem = new HashMap<>();
            for (Pending each : pending) {
                if (each.size.applyAsLong(next.before) == each.sizeBefore) {
                    byItem.merge(each.item, each.amount, Math::max);
                }
            }
            byItem.remove(next.item);
            return byItem.values().stream().mapToLong(Long::longValue).sum();
        }
    }
}
