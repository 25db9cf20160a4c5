package io.mlog.cli.group;

import io.mlog.admin.why.GroupLag;
import io.mlog.admin.why.ShareProgress;
import io.mlog.protocol.DescribeDeliveries.Deliveries;
import io.mlog.protocol.DescribeDeliveries.Unfinished;
import io.mlog.protocol.DescribeLag;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToLongFunction;

/** The deliveries of share groups for scripts. */
final class ShareJson {
    private record Count(String name, ToLongFunction<Deliveries> value) {}

    private static final List<Count> COUNTS =
            List.of(
                    new Count("backlog", Deliveries::backlog),
                    new Count("inFlight", Deliveries::inFlight),
                    new Count("awaitingRedelivery", Deliveries::awaitingRedelivery),
                    new Count("awaitingDeadLetter", Deliveries::awaitingDeadLetter),
                    new Count("inBackoff", Deliveries::inBackoff),
                    new Count("delayed", Deliveries::delayed),
                    new Count("redeliveries", Deliveries::redeliveries),
                    new Count("deadLettered", Deliveries::deadLettered),
                    new Count("discarded", Deliveries::discarded));

    private ShareJson() {}

    /** The fields that a share group has in addition to those of other groups. */
    static Map<String, Object> totals(ShareProgress share) {
        Map<String, Object> object = new LinkedHashMap<>();
        COUNTS.forEach(count -> object.put(count.name(), share.total(count.value())));
        object.put("complete", share.isComplete());
        object.put("deadLetterTopic", share.deadLetterTopic());
        object.put("deadLetterTopicState", share.deadLetters());
        return object;
    }

    static List<Map<String, Object>> partitions(GroupLag lag, ShareProgress share) {
        return share.partitions().stream().map(each -> partition(lag, each)).toList();
    }

    /** Begins with the fields of a consumer group's partition, so that scripts can read both. */
    private static Map<String, Object> partition(GroupLag lag, ShareProgress.Partition partition) {
        Optional<Deliveries> deliveries = partition.deliveries();
        Map<String, Object> object = new LinkedHashMap<>();
        object.put("topic", partition.partition().topic());
        object.put("partition", partition.partition().partition());
        object.put("offset", Optional.of(partition.startOffset()).filter(offset -> offset >= 0));
        object.put(
                "end",
                Optional.ofNullable(lag.lags().get(partition.partition()))
                        .map(DescribeLag.Lag::end));
        object.put("lag", deliveries.map(Deliveries::backlog));
        object.put("committedAtMs", -1);
        object.put("memberId", Optional.empty());
        COUNTS.forEach(
                count -> object.put(count.name(), deliveries.map(count.value()::applyAsLong)));
        object.put("full", deliveries.map(Deliveries::full));
        object.put("deliveryLimit", deliveries.map(Deliveries::deliveryLimit));
        object.put(
                "unfinished",
                deliveries.stream()
                        .flatMap(each -> each.unfinished().stream())
                        .map(ShareJson::record)
                        .toList());
        object.put("problem", deliveries.flatMap(Deliveries::problem));
        object.put("error", partition.error());
        return object;
    }

    private static Map<String, Object> record(Unfinished record) {
        Map<String, Object> object = new LinkedHashMap<>();
        object.put("offset", record.offset());
        object.put("deliveryCount", record.deliveryCount());
        object.put("memberId", record.memberId());
        object.put("lockRemainingMs", record.lockRemainingMs());
        object.put("retryInMs", record.retryInMs());
        return object;
    }
}
