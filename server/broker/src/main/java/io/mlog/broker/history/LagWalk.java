package io.mlog.broker.history;

import io.mlog.broker.history.LagSum.Position;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.PartitionImage;
import io.mlog.model.MlogException;
import io.mlog.model.OffsetGap;
import io.mlog.model.ReplayGroups;
import io.mlog.partitions.Partition;
import io.mlog.protocol.DescribeLag;
import io.mlog.protocol.PartitionOffset;
import io.mlog.services.groups.GroupListing;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Finds the lag of the groups that this broker coordinates. It asks other brokers only about
 * partitions that have no in-sync replica here. One use; blocks.
 */
final class LagWalk {
    private static final int TIMEOUT_MS = 2000;
    private static final int GROUPS_AT_ONCE = 32;

    private final History.Sources sources;
    private final MetadataImage image;
    private final Predicate<String> topics;
    private final Consumer<LagSum> results;

    /** The groups that are not reported yet, and their offsets on other brokers by leader. */
    private final List<LagSum> sums = new ArrayList<>();

    private final Map<Integer, List<Remote>> remote = new HashMap<>();
    private final Set<Integer> silent = new HashSet<>();
    private int remoteOffsets;

    private record Remote(LagSum sum, Position position) {
        PartitionOffset at() {
            return new PartitionOffset(
                    position.partition().topic(),
                    position.partition().partition(),
                    position.offset());
        }
    }

    /** {@code results} gets each group that has an offset in one of the {@code topics}. */
    LagWalk(History.Sources sources, Predicate<String> topics, Consumer<LagSum> results) {
        this.sources = sources;
        this.image = sources.broker().log().image();
        this.topics = topics;
        this.results = results;
    }

    void run(Predicate<String> groups) {
        if (!sources.coordinates().getAsBoolean()) {
            return;
        }
        // Reading the offsets of an unloaded group would load it.
        List<GroupListing> all =
                await(sources.groups().list()).orElse(List.of()).stream()
                        .filter(each ->
                                groups.test(each.group())
                                        && !ReplayGroups.contains(each.group())
                                        && !each.state().equals(GroupListing.UNLOADED))
                        .toList();
        for (List<GroupListing> some : chunks(all, GROUPS_AT_ONCE)) {
            List<CompletableFuture<List<Position>>> asked =
                    some.stream().map(this::positions).toList();
            var _ = await(CompletableFuture.allOf(asked.toArray(CompletableFuture<?>[]::new)));
            for (int i = 0; i < some.size(); i++) {
                add(
                        some.get(i).group(),
                        asked.get(i).exceptionally(_ -> List.of()).getNow(List.of()));
            }
            if (remoteOffsets + sums.size() >= 5 * DescribeLag.MAX_OFFSETS) {
                finish();
            }
        }
        finish();
    }

    private CompletableFuture<List<Position>> positions(GroupListing group) {
        if (group.type().equals("share")) {
            return sources.groups()
                    .shareOffsets(group.group())
                    .thenApply(all ->
                            all.entrySet().stream()
                                    .map(each -> new Position(each.getKey(), each.getValue(), 0))
                                    .toList());
        }
        return sources.groups()
                .committed(group.group())
                .thenApply(all ->
                        all.entrySet().stream()
                                .map(each ->
                                        new Position(
                                                each.getKey(),
                                                each.getValue().offset(),
                                                each.getValue().committedAtMs()))
                                .toList());
    }

    private void add(String group, List<Position> positions) {
        LagSum sum = new LagSum(group);
        for (Position position : positions) {
            if (position.offset() >= 0 && topics.test(position.partition().topic())) {
                image.partition(position.partition())
                        .ifPresent(partition -> add(sum, position, partition));
            }
        }
        if (!sum.topics().isEmpty()) {
            sums.add(sum);
        }
    }

    private void add(LagSum sum, Position position, PartitionImage partition) {
        sum.expect(position);
        Partition replica = sources.broker().hosted().find(position.partition());
        if (replica != null && partition.isr().contains(sources.broker().self().brokerId())) {
            long start = replica.tiered().startOffset();
            long end = replica.highWatermark();
            sum.found(
                    position,
                    lag(replica, Math.max(position.offset(), start), end),
                    start,
                    replica.log().logEndOffset());
        } else {
            remoteOffsets++;
            remote.computeIfAbsent(partition.leader(), _ -> new ArrayList<>())
                    .add(new Remote(sum, position));
        }
    }

    private static long lag(Partition replica, long offset, long end) {
        List<OffsetGap> gaps = replica.tiered().remote().gaps();
        long from = OffsetGap.next(gaps, offset);
        long records = OffsetGap.records(gaps, from, end);
        try {
            return from < end && replica.skipHidden(from) < end ? records : 0;
        } catch (IOException | MlogException unreadable) {
            return records;
        }
    }

    private void finish() {
        remote.forEach((leader, all) ->
                chunks(all, DescribeLag.MAX_OFFSETS).forEach(some -> ask(leader, some)));
        sums.forEach(results);
        sums.clear();
        remote.clear();
        remoteOffsets = 0;
    }

    private void ask(int leader, List<Remote> some) {
        var request = new DescribeLag.Request(some.stream().map(Remote::at).toList(), true);
        Optional<DescribeLag.Response> response =
                Optional.ofNullable(image.brokers().get(leader))
                        .filter(broker -> broker.active() && !silent.contains(leader))
                        .flatMap(broker ->
                                await(
                                        sources.broker()
                                                .client()
                                                .call(broker.rpcAddress(), request, TIMEOUT_MS)));
        if (response.isEmpty()) {
            silent.add(leader);
            return;
        }
        Map<PartitionOffset, DescribeLag.Lag> lags = new HashMap<>();
        response.get().lags().forEach(lag -> lags.put(lag.at(), lag));
        for (Remote each : some) {
            DescribeLag.Lag lag = lags.get(each.at());
            if (lag != null) {
                each.sum.found(each.position, lag.records(), lag.start(), lag.end());
            }
        }
    }

    private static <T> List<List<T>> chunks(List<T> all, int size) {
        return IntStream.iterate(0, from -> from < all.size(), from -> from + size)
                .mapToObj(from -> all.subList(from, Math.min(all.size(), from + size)))
                .toList();
    }

    /** Empty after a failure, such as a group that has moved to another coordinator. */
    private static <T> Optional<T> await(CompletableFuture<T> result) {
        try {
            return Optional.ofNullable(result.get(TIMEOUT_MS, TimeUnit.MILLISECONDS));
        } catch (ExecutionException | TimeoutException e) {
            return Optional.empty();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        }
    }
}
