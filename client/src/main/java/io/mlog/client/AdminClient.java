package io.mlog.client;

import io.mlog.client.why.GroupOverview;
import io.mlog.client.why.HoldingTransaction;
import io.mlog.client.why.Why;
import io.mlog.model.Acks;
import io.mlog.model.Acl;
import io.mlog.model.ErrorCode;
import io.mlog.model.HostPort;
import io.mlog.model.MlogException;
import io.mlog.model.QuotaEntity;
import io.mlog.model.QuotaKey;
import io.mlog.model.ScramMechanism;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.AbortTransaction;
import io.mlog.protocol.AlterAcls;
import io.mlog.protocol.AlterConfigs;
import io.mlog.protocol.AlterQuota;
import io.mlog.protocol.AlterTopic;
import io.mlog.protocol.AlterUser;
import io.mlog.protocol.CommitOffset;
import io.mlog.protocol.CreateTopic;
import io.mlog.protocol.DeleteGroup;
import io.mlog.protocol.DeleteTopic;
import io.mlog.protocol.DescribeCluster;
import io.mlog.protocol.DescribeConfigs;
import io.mlog.protocol.DescribeQuorum;
import io.mlog.protocol.DescribeTopic;
import io.mlog.protocol.DescribeTransaction;
import io.mlog.protocol.ElectLeaders;
import io.mlog.protocol.Fetch;
import io.mlog.protocol.FetchOffset;
import io.mlog.protocol.FetchedRecord;
import io.mlog.protocol.FindRaftLeader;
import io.mlog.protocol.FindTopicLeader;
import io.mlog.protocol.LeaveCluster;
import io.mlog.protocol.ListAcls;
import io.mlog.protocol.ListGroups;
import io.mlog.protocol.ListOffsets;
import io.mlog.protocol.ListQuotas;
import io.mlog.protocol.ListReassignments;
import io.mlog.protocol.ListTopics;
import io.mlog.protocol.ListUsers;
import io.mlog.protocol.NewRecord;
import io.mlog.protocol.PartitionOffset;
import io.mlog.protocol.Produce;
import io.mlog.protocol.ReassignPartitions;
import io.mlog.protocol.RpcRequest;
import io.mlog.protocol.RpcResponse;
import io.mlog.protocol.SetOffsets;
import io.mlog.protocol.TransactionStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/**
 * Administration of topics and of the cluster. Any thread; every method blocks until it is
 * answered, for the request timeout at most, and throws {@link io.mlog.model.MlogException} with
 * the broker's code and message when the request is refused or not answered in time.
 *
 * <p>Reading requests are repeated on other nodes as long as there is time. Requests that change
 * something are not repeated once a node may have received them: they then fail with
 * REQUEST_TIMED_OUT; a reading request (such as {@link #listTopics}) shows whether the change was
 * made.
 *
 * <pre>{@code
 * try (AdminClient admin = AdminClient.connect("127.0.0.1:9094")) {
 *     admin.createTopic("orders", 3, 1, Map.of("retention.ms", "86400000"));
 * }
 * }</pre>
 */
public final class AdminClient implements AutoCloseable {
    private final ClusterCaller caller;

    private AdminClient(ClusterCaller caller) {
        this.caller = caller;
    }

    /**
     * A client with the defaults of {@link ConnectionConfig}.
     *
     * @param addresses {@code HOST:PORT} each, one or more
     */
    public static AdminClient connect(String... addresses) {
        return connect(ConnectionConfig.builder().addresses(addresses).build());
    }

    /** Creates a client; it connects at the first request. */
    public static AdminClient connect(ConnectionConfig config) {
        return connect(config, UnaryOperator.identity());
    }

    /**
     * A client that does not reach the brokers where they advertise themselves, such as through
     * tunnels.
     *
     * @param routes gives the address to connect to for an advertised one; on the client's thread
     */
    public static AdminClient connect(ConnectionConfig config, UnaryOperator<HostPort> routes) {
        return new AdminClient(
                new ClusterCaller(
                        "mlog-admin",
                        config,
                        System::nanoTime,
                        RandomGenerator.getDefault(),
                        routes));
    }

    /** Creates a topic with the cluster's defaults; it accepts records when this returns. */
    public CreateTopic.Response createTopic(String topic) {
        return change(
                new CreateTopic.Request(topic, OptionalInt.empty(), OptionalInt.empty(), Map.of()));
    }

    /**
     * Creates a topic; it accepts records when this returns.
     *
     * @param partitions 1 or more
     * @param replicas copies of each partition, the leader's included; at most the number of
     *     brokers
     * @param configs by name, empty for the defaults
     */
    public CreateTopic.Response createTopic(
            String topic, int partitions, int replicas, Map<String, String> configs) {
        return change(
                new CreateTopic.Request(
                        topic, OptionalInt.of(replicas), OptionalInt.of(partitions), configs));
    }

    /** Creates a topic according to the request. */
    public CreateTopic.Response createTopic(CreateTopic.Request request) {
        return change(request);
    }

    /** Deletes a topic with all its records. */
    public void deleteTopic(String topic) {
        change(new DeleteTopic.Request(topic));
    }

    /**
     * Changes configuration values.
     *
     * @param configs new values by name; an empty one goes back to the default
     */
    public AlterTopic.Response alterTopic(String topic, Map<String, Optional<String>> configs) {
        return change(new AlterTopic.Request(topic, OptionalInt.empty(), configs));
    }

    /** Changes a topic according to the request. */
    public AlterTopic.Response alterTopic(AlterTopic.Request request) {
        return change(request);
    }

    /**
     * Raises the number of partitions.
     *
     * @param total the new number, more than before
     */
    public AlterTopic.Response addPartitions(String topic, int total) {
        return change(new AlterTopic.Request(topic, OptionalInt.of(total), Map.of()));
    }

    /** Lists every topic with its main properties. */
    public List<ListTopics.Topic> listTopics() {
        return read(new ListTopics.Request()).topics();
    }

    /** Everything about a topic. */
    public DescribeTopic.Response describeTopic(String topic) {
        return read(new DescribeTopic.Request(topic, false));
    }

    /**
     * Everything about a topic; for each partition whose leader answers also the leader's log and
     * the progress of its followers.
     */
    public DescribeTopic.Response describeTopicByLeaders(String topic) {
        return caller.await(new ClusterQueries(caller).topic(topic));
    }

    /** Moves replicas according to the request. The copying continues after this returns. */
    public ReassignPartitions.Response reassign(ReassignPartitions.Request request) {
        return change(request);
    }

    /** The partitions that are moving: of one topic, or of all when {@code topic} is empty. */
    public List<ListReassignments.Move> reassignments(Optional<String> topic) {
        return read(new ListReassignments.Request(topic)).moves();
    }

    /** Elects leaders according to the request. */
    public ElectLeaders.Response electLeaders(ElectLeaders.Request request) {
        return request.unclean() && request.topic().isPresent()
                ? new UncleanElection(caller, request.topic().get()).elect(request.partition())
                : change(request);
    }

    /**
     * Starts or continues the removal of a node from the cluster; call it again, with a pause,
     * until the node has left.
     *
     * @param fewerReplicas whether partitions may have fewer replicas afterwards
     */
    public LeaveCluster.Response leave(String node, boolean fewerReplicas) {
        return read(new LeaveCluster.Request(node, fewerReplicas));
    }

    /** The consumer groups of the nodes that answer, by name. */
    public List<ListGroups.Group> listGroups() {
        return caller.await(new GroupListQuery(caller).run());
    }

    /**
     * A group: its members, its committed offsets, and the ends of its partitions.
     *
     * @throws io.mlog.model.MlogException GROUP_ID_NOT_FOUND when there is none of that name
     */
    public GroupOverview describeGroup(String group) {
        return caller.await(
                new ClusterQueries(caller)
                        .group(group)
                        .thenCompose(new GroupBacklog(caller)::addTo));
    }

    /** Deletes a group that has no members, with its committed offsets. */
    public void deleteGroup(String group) {
        caller.await(
                caller.coordinator(
                        group, new DeleteGroup.Request(group), caller.requestDeadline()));
    }

    /** The open transactions of the cluster; with {@code all}, every transactional id. */
    public TransactionList listTransactions(boolean all) {
        return new TransactionQueries(caller).list(all);
    }

    /**
     * A transactional id with its latest transaction.
     *
     * @throws io.mlog.model.MlogException TRANSACTIONAL_ID_NOT_FOUND
     */
    public TransactionStatus describeTransaction(String transactionalId) {
        return read(new DescribeTransaction.Request(transactionalId)).transaction();
    }

    /**
     * Aborts the ongoing transaction of an id, as its time-out would.
     *
     * @throws io.mlog.model.MlogException INVALID_TXN_STATE when none is ongoing
     */
    public void abortTransaction(String transactionalId) {
        change(new AbortTransaction.Request(transactionalId));
    }

    /**
     * Aborts the open transaction that begins at an offset, and that no coordinator knows.
     *
     * @throws io.mlog.model.MlogException INVALID_TXN_STATE when there is none, or when a
     *     coordinator knows it or does not answer
     */
    public void abortHangingTransaction(TopicPartition partition, long firstOffset) {
        new TransactionQueries(caller).abortHanging(partition, firstOffset);
    }

    /** The settings of the node that answers first. */
    public DescribeConfigs.Response describeSettings() {
        return read(new DescribeConfigs.Request(Optional.empty()));
    }

    /**
     * The settings of a node.
     *
     * @throws io.mlog.model.MlogException INVALID_REQUEST when there is none of that id
     */
    public DescribeConfigs.Response describeSettings(String node) {
        LiveNodes nodes = new LiveNodes(caller);
        return nodes.ask(nodes.member(node), new DescribeConfigs.Request(Optional.empty()));
    }

    /** The configs of a group, which need not exist yet. */
    public DescribeConfigs.Response describeGroupConfigs(String group) {
        return read(new DescribeConfigs.Request(Optional.of(group)));
    }

    /** Changes settings of running nodes, or the configs of a group, according to the request. */
    public AlterConfigs.Response alterConfigs(AlterConfigs.Request request) {
        return change(request);
    }

    /** The users that have a password. */
    public List<ListUsers.User> listUsers() {
        return read(new ListUsers.Request()).users();
    }

    /**
     * Makes a user or replaces its password, for both kinds of SCRAM and for PLAIN.
     *
     * @return whether the user existed
     */
    public boolean setUser(String user, String password) {
        List<AlterUser.Salted> credentials =
                Stream.of(ScramMechanism.values())
                        .map(mechanism -> AlterUser.Salted.of(mechanism, password))
                        .toList();
        return change(new AlterUser.Request(user, credentials)).existed();
    }

    /**
     * Deletes a user; its ACLs and quotas stay.
     *
     * @throws io.mlog.model.MlogException RESOURCE_NOT_FOUND
     */
    public void deleteUser(String user) {
        change(new AlterUser.Request(user, List.of()));
    }

    /** All ACLs. */
    public ListAcls.Response listAcls() {
        return read(new ListAcls.Request());
    }

    /** Removes and adds ACLs, all or none. A rule that is gone or there already is no error. */
    public AlterAcls.Response alterAcls(List<Acl> add, List<Acl> remove) {
        return change(new AlterAcls.Request(add, remove));
    }

    /** All quotas. */
    public List<ListQuotas.Quota> listQuotas() {
        return read(new ListQuotas.Request()).quotas();
    }

    /** Removes and sets limits of a user or client, all or none. */
    public void alterQuota(QuotaEntity entity, Map<QuotaKey, Double> set, List<QuotaKey> remove) {
        change(new AlterQuota.Request(entity, set, remove));
    }

    /** Searches, lag in time, and findings as data. */
    public Inspector inspect() {
        return new Inspector(caller);
    }

    /**
     * Sets offsets of a group, {@value SetOffsets#MAX_OFFSETS} in one step, and returns those that
     * it had there; {@link SeekPlan} finds them by time or place.
     *
     * @throws io.mlog.model.MlogException NON_EMPTY_GROUP while the group has members
     */
    public List<PartitionOffset> setOffsets(String group, List<PartitionOffset> offsets) {
        List<PartitionOffset> before = new ArrayList<>();
        for (List<PartitionOffset> some :
                offsets.stream().gather(Gatherers.windowFixed(SetOffsets.MAX_OFFSETS)).toList()) {
            before.addAll(
                    caller.await(
                                    caller.coordinator(
                                            group,
                                            new SetOffsets.Request(group, some, false),
                                            caller.requestDeadline()))
                            .before());
        }
        return before;
    }

    /** Explains a topic in sentences; asks the leaders of its partitions. */
    public List<String> whyTopic(String topic) {
        DescribeTopic.Response led = topicAsLed(topic);
        List<HoldingTransaction> holding = holding(led);
        return Why.topic(led, describeClusterByAll(), holding, System.currentTimeMillis());
    }

    /** Explains a partition in sentences. */
    public List<String> whyPartition(TopicPartition partition) {
        DescribeTopic.Response led = topicAsLed(partition.topic());
        List<HoldingTransaction> holding = holding(led);
        return Why.partition(
                        led,
                        partition.partition(),
                        describeClusterByAll(),
                        holding,
                        System.currentTimeMillis())
                .orElseThrow(() ->
                        new MlogException(
                                ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
                                "there is no partition " + partition));
    }

    /** Explains a group in sentences. */
    public List<String> whyGroup(String group) {
        GroupOverview overview = describeGroup(group);
        List<HoldingTransaction> holding =
                overview.heldBack().stream()
                        .map(TopicPartition::topic)
                        .distinct()
                        .flatMap(topic -> holding(topicAsLed(topic)).stream())
                        .toList();
        return Why.group(overview, holding, System.currentTimeMillis());
    }

    /** The nodes of the cluster. */
    public DescribeCluster.Response describeCluster() {
        return read(new DescribeCluster.Request());
    }

    /** The nodes of the cluster, and how far each is behind the leaders that it follows. */
    public DescribeCluster.Response describeClusterByAll() {
        return caller.await(new ClusterQueries(caller).cluster());
    }

    /** The node that leads the metadata quorum. */
    public FindRaftLeader.Response findRaftLeader() {
        return read(new FindRaftLeader.Request());
    }

    /** The quorum that keeps the metadata, with how far each member is. */
    public DescribeQuorum.Response describeQuorum() {
        return read(new DescribeQuorum.Request(false));
    }

    /** The address of the node that leads a partition. */
    public HostPort findLeader(TopicPartition partition) {
        return read(new FindTopicLeader.Request(partition.topic(), partition.partition()))
                .leaderAddr();
    }

    /**
     * An offset of a partition; the answer's {@code offset} is empty when no record is that young.
     */
    public ListOffsets.Response listOffset(TopicPartition partition, ListOffsets.At at) {
        return listOffset(partition, at, false);
    }

    /**
     * The same; with {@code uncommitted} the partition does not end where an open transaction
     * begins.
     */
    public ListOffsets.Response listOffset(
            TopicPartition partition, ListOffsets.At at, boolean uncommitted) {
        return caller.await(
                caller.leader(
                        partition,
                        new ListOffsets.Request(
                                partition.topic(), partition.partition(), at, false, uncommitted),
                        caller.requestDeadline()));
    }

    /**
     * The record at an offset, or the next one where compaction or a transaction has left a gap;
     * empty behind the last committed one.
     *
     * @throws io.mlog.model.MlogException OFFSET_OUT_OF_RANGE when it was deleted
     */
    public Optional<FetchedRecord> fetch(TopicPartition partition, long offset) {
        Fetch.Request request =
                new Fetch.Request(
                        partition.topic(),
                        partition.partition(),
                        OptionalLong.of(offset),
                        Optional.empty(),
                        0,
                        false);
        return caller.await(caller.leader(partition, request, caller.requestDeadline())).entry();
    }

    /** Writes one record to all in-sync replicas; {@link ProducerClient} is for many. */
    public Produce.Response produce(TopicPartition partition, NewRecord record) {
        return change(
                new Produce.Request(
                        partition.topic(),
                        record,
                        OptionalInt.of(partition.partition()),
                        Acks.ALL,
                        Produce.DEFAULT_TIMEOUT_MS,
                        Optional.empty()));
    }

    /** The next offset that a consumer will read, empty when it has never committed. */
    public OptionalLong committedOffset(String consumerId, TopicPartition partition) {
        FetchOffset.Request request =
                new FetchOffset.Request(partition.topic(), partition.partition(), consumerId);
        return caller.await(caller.coordinator(consumerId, request, caller.requestDeadline()))
                .offset();
    }

    /**
     * Sets the next offset that a group, or a consumer with that id, will read.
     *
     * @throws io.mlog.model.MlogException UNKNOWN_MEMBER_ID while the group has members
     */
    public void commitOffset(String group, TopicPartition partition, long offset) {
        CommitOffset.Request request =
                new CommitOffset.Request(partition.topic(), partition.partition(), group, offset);
        caller.await(caller.coordinator(group, request, caller.requestDeadline()));
    }

    /** Ends the connections and the thread of this client; idempotent. */
    @Override
    public void close() {
        caller.close();
    }

    private List<HoldingTransaction> holding(DescribeTopic.Response topic) {
        return new TransactionQueries(caller).holding(topic);
    }

    private DescribeTopic.Response topicAsLed(String topic) {
        return caller.await(new ClusterQueries(caller).topicAsLed(topic));
    }

    private <R extends RpcResponse> R read(RpcRequest<R> request) {
        return caller.await(caller.any(request, RetryPolicy.ALWAYS, caller.requestDeadline()));
    }

    private <R extends RpcResponse> R change(RpcRequest<R> request) {
        return caller.await(caller.any(request, RetryPolicy.IF_NOT_SENT, caller.requestDeadline()));
    }
}
