package io.mlog.admin;

import io.mlog.admin.why.GroupLag;
import io.mlog.admin.why.Symptoms;
import io.mlog.client.AdminClient;
import io.mlog.client.ClientList;
import io.mlog.client.ClusterCaller;
import io.mlog.client.ClusterQueries;
import io.mlog.client.LiveNodes;
import io.mlog.client.TransactionQueries;
import io.mlog.client.why.HoldingTransaction;
import io.mlog.model.HostPort;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.AcceptLoss;
import io.mlog.protocol.DescribeHistory;
import io.mlog.protocol.DescribeLoad;
import io.mlog.protocol.DescribeSecurity;
import io.mlog.protocol.DescribeVolume;
import io.mlog.protocol.Diagnosis;
import io.mlog.protocol.Finding;
import io.mlog.protocol.ListClients;
import io.mlog.protocol.ListFindings;
import io.mlog.protocol.ListGroups;
import io.mlog.protocol.RecordFilter;
import io.mlog.protocol.RpcRequest;
import io.mlog.protocol.RpcResponse;
import io.mlog.protocol.Search;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Searches records, measures consumer lag and reports problems as structured data. Uses the
 * connections of an {@link AdminClient}. Thread-safe. Every method blocks, and throws {@link
 * io.mlog.model.MlogException} if no broker responds.
 *
 * <pre>{@code
 * SearchProgress search = inspector.search("orders", OptionalInt.empty(), filter);
 * while (!search.done()) {
 *     search = inspector.searchOn(search, 100, OptionalInt.empty());
 *     search.matches().forEach(System.out::println);
 * }
 * }</pre>
 */
public final class Inspector {
    private final AdminClient admin;
    private final ClusterCaller caller;

    public Inspector(AdminClient admin) {
        this.admin = admin;
        this.caller = admin.caller();
    }

    /** Explains the state of a topic, as {@code mlog why topic} does. */
    public List<String> whyTopic(String topic) {
        return new WhyQueries(admin).topic(topic);
    }

    /** Explains the state of a partition, as {@code mlog why partition} does. */
    public List<String> whyPartition(TopicPartition partition) {
        return new WhyQueries(admin).partition(partition);
    }

    /** Explains the state of a group, as {@code mlog why group} does. */
    public List<String> whyGroup(String group) {
        return new WhyQueries(admin).group(admin.describeGroup(group));
    }

    /** Returns the cluster's brokers, topics and groups, and their problems. */
    public Survey survey() {
        return survey(group -> true);
    }

    /** Returns a survey that examines only the groups that {@code wanted} accepts. */
    public Survey survey(Predicate<ListGroups.Group> wanted) {
        return examine(wanted).survey();
    }

    /** Returns a survey with the commands of its findings, and the pending dead letters. */
    public Examination examine(Predicate<ListGroups.Group> wanted) {
        return Survey.of(caller, wanted);
    }

    /** Returns {@link #findings(String)} with their commands. */
    public List<Diagnosis> diagnoses(String topic) {
        return ClusterFindings.diagnose(nodes(), Optional.of(topic), OptionalInt.empty());
    }

    /** As {@link #diagnoses(String)}, for one partition and its brokers. */
    public List<Diagnosis> diagnoses(TopicPartition partition) {
        return ClusterFindings.diagnose(
                nodes(), Optional.of(partition.topic()), OptionalInt.of(partition.partition()));
    }

    /** Returns {@link #groupFindings} with their commands. */
    public List<Diagnosis> diagnoses(GroupLag lag) {
        LiveNodes nodes = nodes();
        List<Diagnosis> all = new ArrayList<>(ClusterFindings.ofGroup(nodes, lag.group().group()));
        all.addAll(Survey.diagnoses(lag, new DeadLetterCounts(caller, nodes).of(List.of(lag))));
        return Symptoms.without(all).stream().sorted(ClusterFindings.GRAVEST_FIRST).toList();
    }

    /** Counts the pending dead letters of those groups that have a dead-letter topic, by group. */
    public Map<String, PendingDeadLetters> deadLetters(List<GroupLag> groups) {
        return groups.stream().anyMatch(each -> each.share().isPresent())
                ? new DeadLetterCounts(caller, nodes()).of(groups)
                : Map.of();
    }

    /** Returns who is connected, or has left recently. Needs DESCRIBE on the cluster. */
    public ClientList clients(ListClients.Request request) {
        return ClientList.of(nodes(), request);
    }

    /** Returns the topics, sorted by name, with totals across their partition leaders. */
    public List<DescribeLoad.Topic> topics() {
        return Survey.topics(nodes());
    }

    /** Like {@link #topics()}, but omits the brokers that do not respond within {@code limit}. */
    public List<DescribeLoad.Topic> topics(Duration limit) {
        return Survey.topics(new LiveNodes(caller, limit.toMillis()));
    }

    /**
     * Estimates the lag of every group, sorted by name, to choose those that deserve a closer look.
     *
     * @param topic if present, only the groups and offsets of this topic count
     * @param inTime whether to estimate the time lag too, which reads one or two records for each
     *     group
     */
    public GroupList<LagEstimate> estimateLags(Optional<String> topic, boolean inTime) {
        return new GroupLags(caller, nodes()).estimates(topic, inTime);
    }

    /**
     * Returns the problems of a topic and its brokers, one finding per cause, most severe first.
     */
    public List<Finding> findings(String topic) {
        return ClusterFindings.of(nodes(), Optional.of(topic), OptionalInt.empty());
    }

    /**
     * Returns the causes of a group's lag and the brokers' findings about the group, most severe
     * first.
     */
    public List<Finding> groupFindings(GroupLag lag) {
        return Diagnosis.findings(diagnoses(lag));
    }

    /**
     * Accepts a loss that a finding reports for a share group, as {@link AcceptLoss} describes.
     * Without {@code unreadable}, that includes deleted dead letters.
     *
     * @return whether the group had such a finding
     */
    public boolean acceptLoss(String group, boolean unreadable) {
        LiveNodes nodes = nodes();
        return new DeliberateLosses(caller, nodes).accept(group, unreadable);
    }

    /**
     * Runs a deliberate deletion of records of a topic, which share groups then do not report as a
     * loss. A loss that was reported before stays reported, as does one that the client is not
     * allowed to accept.
     */
    public <T> T deletingRecords(String topic, Supplier<T> deletion) {
        return new DeliberateLosses(caller, nodes()).around(topic, deletion);
    }

    /** Returns the brokers' notes, such as the balancer's plan, without examining any group. */
    public List<Finding> clusterNotes() {
        return ClusterFindings.of(nodes(), Optional.empty(), OptionalInt.empty()).stream()
                .filter(ClusterFindings::isClusterNote)
                .toList();
    }

    /** Returns a group's lag and its causes, and for a share group also its deliveries. */
    public GroupLag lag(String group) {
        return new GroupLags(caller, nodes()).one(group);
    }

    /** Like {@link #lags}, with the reasons why groups may be missing. */
    public GroupList<GroupLag> listLags(Predicate<ListGroups.Group> wanted) {
        return new GroupLags(caller, nodes()).list(wanted);
    }

    /** Returns the lag of the groups that {@code wanted} accepts, highest first. */
    public List<GroupLag> lags(Predicate<ListGroups.Group> wanted) {
        return new GroupLags(caller, nodes()).all(wanted);
    }

    /**
     * Like {@link #lags(Predicate)}, but empty if a broker is offline or a group could not be
     * described.
     */
    public Optional<List<GroupLag>> completeLags(Predicate<ListGroups.Group> wanted) {
        LiveNodes nodes = nodes();
        GroupLags query = new GroupLags(caller, nodes);
        return Optional.of(query.all(wanted))
                .filter(lags ->
                        query.incomplete().isEmpty()
                                && query.denied() == 0
                                && nodes.members().stream()
                                        .allMatch(node -> node.state().equals("up")));
    }

    /**
     * Returns the reasons why each broker is not safe to stop now, by node ID. Brokers that do not
     * respond are omitted.
     */
    public Map<String, List<String>> againstStop() {
        Map<String, List<String>> reasons = new TreeMap<>();
        byNode(new ListFindings.Request(Optional.empty(), OptionalInt.empty(), true))
                .forEach((node, answer) -> reasons.put(node, answer.againstStop()));
        return reasons;
    }

    /** Returns each broker's measurements by node ID. Brokers that do not respond are omitted. */
    public Map<String, DescribeHistory.Response> history(DescribeHistory.Request request) {
        return byNode(request);
    }

    /**
     * Returns each broker's certificates and recent denials by node ID. Brokers that do not respond
     * are omitted.
     */
    public Map<String, DescribeSecurity.Response> security() {
        return byNode(new DescribeSecurity.Request());
    }

    /**
     * Sends a request to the broker at an address, without retries, even if the cluster considers
     * that broker failed.
     */
    public <R extends RpcResponse> R query(HostPort broker, RpcRequest<R> request) {
        long timeoutMs = caller.requestDeadline().allowedMs();
        var attempt = caller.onLoop(() -> caller.once(broker, request, timeoutMs));
        return caller.await(LiveNodes.checked("the broker", broker, request, attempt));
    }

    /** Returns the open transactions that block the {@code read_committed} consumers of a topic. */
    public List<HoldingTransaction> openTransactions(String topic) {
        return new TransactionQueries(caller)
                .holding(caller.await(new ClusterQueries(caller).topicAsLed(topic)));
    }

    /**
     * Returns a histogram of records written over time, from the first record to the latest, with 1
     * to 100 bars.
     */
    public Volume volume(String topic, int bars) {
        if (bars < 1 || bars > DescribeVolume.MAX_TIMES) {
            throw new IllegalArgumentException(
                    "bars is %s, but must be between 1 and %s"
                            .formatted(bars, DescribeVolume.MAX_TIMES));
        }
        return Volume.of(nodes(), topic, bars);
    }

    /**
     * Starts a search of the currently committed records in one partition or in all. The result has
     * no matches yet; pass it to {@link #searchOn}.
     */
    public SearchProgress search(String topic, OptionalInt partition, RecordFilter filter) {
        return SearchProgress.begin(nodes(), topic, partition, filter);
    }

    /**
     * Continues a search for about half a second.
     *
     * @param maxCount the maximum number of matches, 1 to {@link Search#MAX_COUNT}
     * @param cutBytes if present, keys and values are truncated to this length and headers are
     *     omitted
     */
    public SearchProgress searchOn(SearchProgress search, int maxCount, OptionalInt cutBytes) {
        return searchOn(search, maxCount, cutBytes, List.of());
    }

    /** Continues a search, and returns these fields of each match in {@link Search.Match#cells}. */
    public SearchProgress searchOn(
            SearchProgress search, int maxCount, OptionalInt cutBytes, List<String> columns) {
        return search.step(nodes(), Math.min(maxCount, Search.MAX_COUNT), cutBytes, columns);
    }

    private <R extends RpcResponse> Map<String, R> byNode(RpcRequest<R> request) {
        Map<String, R> answers = new TreeMap<>();
        nodes().ask(request).forEach((node, answer) -> answers.put(node.id(), answer));
        return answers;
    }

    private LiveNodes nodes() {
        return new LiveNodes(caller);
    }
}
