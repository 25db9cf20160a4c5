package io.mlog.admin.why;

import io.mlog.model.Elapsed;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.DescribeDeliveries.Deliveries;
import io.mlog.protocol.DescribeDeliveries.Unfinished;
import io.mlog.protocol.DescribeGroup;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Describes a record that a share group has received and not finished. */
record UnfinishedRecord(TopicPartition partition, Deliveries deliveries, Unfinished record) {
    static Stream<UnfinishedRecord> of(ShareProgress share) {
        List<UnfinishedRecord> all = new ArrayList<>();
        for (ShareProgress.Partition each : share.partitions()) {
            each.deliveries()
                    .ifPresent(here ->
                            here.unfinished()
                                    .forEach(record ->
                                            all.add(
                                                    new UnfinishedRecord(
                                                            each.partition(), here, record))));
        }
        return all.stream();
    }

    int count() {
        return record.deliveryCount();
    }

    boolean isLastDelivery() {
        return count() >= deliveries.deliveryLimit();
    }

    String name() {
        return "the record at offset %s of %s".formatted(record.offset(), partition);
    }

    /** The delivery count and the holder, as a clause. */
    String state(DescribeGroup.Response group) {
        String delivery = "delivery %s of %s".formatted(count(), deliveries.deliveryLimit());
        if (record.retryInMs() > 0) {
            return "%s has failed, and the retry is due in %s"
                    .formatted(delivery, Elapsed.of(record.retryInMs()));
        }
        return record.memberId()
                .map(id ->
                        "%s is held by %s, and the lock expires in %s"
                                .formatted(
                                        delivery,
                                        holder(id, group),
                                        Elapsed.of(record.lockRemainingMs())))
                .orElse(delivery + " has ended, and no member holds the record now");
    }

    String printAdvice() {
        return "To print %s, run: %s"
                .formatted(name(), ShareCommands.print(partition, record.offset()));
    }

    private static String holder(String id, DescribeGroup.Response group) {
        return group.members().stream()
                .filter(member -> member.memberId().equals(id))
                .findFirst()
                .map(GroupWhy::name)
                .orElse(
                        id
                                + (id.startsWith("http:")
                                        ? " (a worker over HTTP)"
                                        : " (not a member of the group)"));
    }
}
