package io.mlog.kafka.metadata;

import io.mlog.kafka.api.ApiHandler;
import io.mlog.kafka.api.ApiVersionRange;
import io.mlog.kafka.api.BrokerAddresses;
import io.mlog.kafka.api.Call;
import io.mlog.kafka.api.Refusal;
import io.mlog.kafka.api.ServiceFutures;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.Operation;
import io.mlog.model.ResourceType;
import io.mlog.services.groups.GroupService;
import io.mlog.services.shares.ShareService;
import io.mlog.services.topics.TopicService;
import io.mlog.services.transactions.TransactionService;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.FindCoordinatorResponseData.Coordinator;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Readable;

/**
 * FindCoordinator: the broker that coordinates a group, a transactional id or the stored state of a
 * share group, for one at a time or, from version 4 on, for several.
 */
public final class FindCoordinatorHandler implements ApiHandler<FindCoordinatorRequestData> {
    private static final ApiVersionRange VERSIONS =
            ApiVersionRange.of(ApiKeys.FIND_COORDINATOR, 0, 6);
    private static final int FIRST_WITH_SEVERAL = 4;
    private static final int FIRST_WITH_SHARES = 6;

    private static final byte GROUP = 0;
    private static final byte TRANSACTION = 1;
    private static final byte SHARE = 2;

    private final GroupService groups;
    private final TransactionService transactions;
    private final Supplier<ShareService> shares;
    private final TopicService topics;
    private final BrokerAddresses addresses;

    public FindCoordinatorHandler(
            GroupService groups,
            TransactionService transactions,
            Supplier<ShareService> shares,
            TopicService topics,
            BrokerAddresses addresses) {
        this.groups = groups;
        this.transactions = transactions;
        this.shares = shares;
        this.topics = topics;
        this.addresses = addresses;
    }

    @Override
    public ApiVersionRange versions() {
        return VERSIONS;
    }

    @Override
    public FindCoordinatorRequestData parse(Readable request, short version) {
        return new FindCoordinatorRequestData(request, version);
    }

    @Override
    public void handle(FindCoordinatorRequestData request, Call call) {
        byte type = request.keyType();
        if (call.version() < FIRST_WITH_SEVERAL) {
            call.replyWhen(
                    find(type, request.key(), call).thenApply(FindCoordinatorHandler::single));
            return;
        }
        List<CompletableFuture<Coordinator>> found =
                request.coordinatorKeys().stream().map(key -> find(type, key, call)).toList();
        call.replyWhen(
                ServiceFutures.all(found)
                        .thenApply(all -> new FindCoordinatorResponseData().setCoordinators(all)));
    }

    private CompletableFuture<Coordinator> find(byte type, String key, Call call) {
        return ServiceFutures.settle(
                () ->
                        switch (type) {
                            case GROUP -> {
                                call.caller().require(Operation.DESCRIBE, ResourceType.GROUP, key);
                                yield groups.coordinatorOf(key);
                            }
                            case TRANSACTION -> {
                                call.caller()
                                        .require(
                                                Operation.DESCRIBE,
                                                ResourceType.TRANSACTIONAL_ID,
                                                key);
                                yield transactions.coordinatorOf(key);
                            }
                            case SHARE -> stateCoordinatorOf(key, call);
                            default -> throw unknownType(type, key);
                        },
                brokerId -> coordinator(type, key, brokerId, call),
                refusal -> {
                    call.failed("", refusal.code());
                    return refused(key, refusal);
                });
    }

    private CompletableFuture<Integer> stateCoordinatorOf(String key, Call call) {
        if (call.version() < FIRST_WITH_SHARES) {
            throw new MlogException(
                    ErrorCode.INVALID_REQUEST,
                    "coordinator type 2 of '" + key + "' needs version 6 of FindCoordinator");
        }
        call.caller().requireCluster(Operation.CLUSTER_ACTION);
        try {
            return shares.get().stateCoordinatorOf(key);
        } catch (MlogException unavailable) {
            throw new MlogException(ErrorCode.COORDINATOR_NOT_AVAILABLE, unavailable.reason());
        }
    }

    private Coordinator coordinator(byte type, String key, int brokerId, Call call) {
        BrokerAddresses.Node node =
                addresses
                        .byId(brokerId, topics.metadata(), call.connection())
                        .filter(known -> !known.fenced())
                        .orElseThrow(() -> away(type, key, brokerId));
        return new Coordinator()
                .setKey(key)
                .setNodeId(node.id())
                .setHost(node.address().host())
                .setPort(node.address().port());
    }

    private static Coordinator refused(String key, Refusal refusal) {
        return new Coordinator()
                .setKey(key)
                .setNodeId(-1)
                .setPort(-1)
                .setErrorCode(refusal.code())
                .setErrorMessage(refusal.message());
    }

    private static FindCoordinatorResponseData single(Coordinator found) {
        return new FindCoordinatorResponseData()
                .setNodeId(found.nodeId())
                .setHost(found.host())
                .setPort(found.port())
                .setErrorCode(found.errorCode())
                .setErrorMessage(found.errorMessage());
    }

    private static MlogException away(byte type, String key, int brokerId) {
        return new MlogException(
                ErrorCode.COORDINATOR_NOT_AVAILABLE,
                (type == GROUP
                                ? "group '"
                                : type == SHARE ? "share group state '" : "transactional id '")
                        + key
                        + "' is coordinated by broker "
                        + brokerId
                        + ", which is offline; retry after another broker takes over");
    }

    private static MlogException unknownType(byte type, String key) {
        return new MlogException(
                ErrorCode.INVALID_REQUEST,
                "coordinator type %d of '%s' is not known; 0 is for groups, 1 for transactions, 2 for the state of share groups"
                        .formatted(type, key));
    }
}
