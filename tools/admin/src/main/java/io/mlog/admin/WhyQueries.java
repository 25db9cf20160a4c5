package io.mlog.admin;

import io.mlog.admin.why.GroupLag;
import io.mlog.admin.why.ShareProgress;
import io.mlog.admin.why.Why;
import io.mlog.client.AdminClient;
import io.mlog.client.ClusterCaller;
import io.mlog.client.ClusterQueries;
import io.mlog.client.LiveNodes;
import io.mlog.client.TransactionQueries;
import io.mlog.client.why.GroupOverview;
import io.mlog.client.why.HoldingTransaction;
import io.mlog.model.ErrorCode;
import io.mlog.model.FindingCause;
import io.mlog.model.MlogException;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.DescribeCluster;
import io.mlog.protocol.DescribeTopic;
import io.mlog.protocol.Diagnosis;
import io.mlog.protocol.Finding;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Collects what {@link Why} needs to explain a topic, a partition or a group. Blocks. */
final class WhyQueries {
    private final AdminClient admin;
    private final ClusterCaller caller;

    WhyQueries(AdminClient admin) {
        this.admin = admin;
        this.caller = admin.caller();
    }

    List<String> topic(String topic) {
        DescribeTopic.Response led = topicAsLed(topic);
        List<HoldingTransaction> holding = holding(led);
        return withFindings(
                Why.topic(led, cluster(), holding, System.currentTimeMillis()),
                () -> ofFeatures(topic, OptionalInt.empty()));
    }

    List<String> partition(TopicPartition partition) {
        DescribeTopic.Response led = topicAsLed(partition.topic());
        List<HoldingTransaction> holding = holding(led);
        List<String> sentences =
                Why.partition(
                                led,
                                partition.partition(),
                                cluster(),
                                holding,
                                System.currentTimeMillis())
                        .orElseThrow(() ->
                                new MlogException(
                                        ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
                                        "partition " + partition + " does not exist"));
        return withFindings(
                sentences,
                () -> ofFeatures(partition.topic(), OptionalInt.of(partition.partition())));
    }

    private Stream<Finding> ofFeatures(String topic, OptionalInt partition) {
        return ClusterFindings.of(new LiveNodes(caller), Optional.of(topic), partition).stream()
                .filter(ClusterFindings::isOfFeature);
    }

    /** The sentences are useful without the findings. */
    private static List<String> withFindings(
            List<String> sentences, Supplier<Stream<Finding>> findings) {
        List<String> all = new ArrayList<>(sentences);
        try {
            findings.get().map(Finding::sentence).forEach(all::add);
        } catch (MlogException e) {
            all.add("Not everything could be checked: %s.".formatted(e.reason()));
        }
        return all;
    }

    List<String> group(GroupOverview overview) {
        if (ShareProgress.appliesTo(overview.group())) {
            LiveNodes nodes = new LiveNodes(caller);
            GroupLag lag = new GroupLags(caller, nodes).one(overview.group());
            List<Diagnosis> reported =
                    new ArrayList<>(ClusterFindings.ofGroup(nodes, overview.group().group()));
            new DeadLetterCounts(caller, nodes)
                    .of(List.of(lag))
                    .values()
                    .forEach(pending -> reported.addAll(pending.diagnoses(lag)));
            return Why.shareGroup(lag, Diagnosis.findings(reported));
        }
        List<HoldingTransaction> holding =
                overview.heldBack().stream()
                        .map(TopicPartition::topic)
                        .distinct()
                        .flatMap(topic -> holding(topicAsLed(topic)).stream())
                        .toList();
        return withFindings(
                Why.group(overview, holding, System.currentTimeMillis()), () -> warnings(overview));
    }

    private Stream<Finding> warnings(GroupOverview overview) {
        GroupLag lag = new GroupLags(caller, new LiveNodes(caller)).one(overview.group());
        return new Inspector(admin)
                .groupFindings(lag).stream()
                        .filter(each ->
                                addsToExplanation(each)
                                        || (each.cause()
                                                        .equals(
                                                                FindingCause.NOTHING_COMMITTED
                                                                        .name())
                                                && !lag.uncommitted().isEmpty()));
    }

    private static boolean addsToExplanation(Finding finding) {
        return !finding.level().equals(Finding.NOTE)
                || finding.cause().equals(FindingCause.LINKED_GROUP.name());
    }

    private DescribeCluster.Response cluster() {
        return caller.await(new ClusterQueries(caller).cluster());
    }

    private List<HoldingTransaction> holding(DescribeTopic.Response topic) {
        return new TransactionQueries(caller).holding(topic);
    }

    private DescribeTopic.Response topicAsLed(String topic) {
        return caller.await(new ClusterQueries(caller).topicAsLed(topic));
    }
}
