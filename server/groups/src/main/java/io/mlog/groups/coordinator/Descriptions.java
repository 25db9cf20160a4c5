package io.mlog.groups.coordinator;

import io.mlog.groups.memory.GroupMemory;
import io.mlog.model.Operation;
import io.mlog.services.groups.GroupListing;
import io.mlog.services.security.AuthorizedOperations;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.ShareGroupDescribeRequestData;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData;
import org.apache.kafka.common.message.StreamsGroupDescribeRequestData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.coordinator.group.GroupCoordinator;

/**
 * Answers the requests that list and describe groups, as far as the caller may see them. As in
 * Kafka, a group whose description would name a topic that the caller may not see is refused.
 */
final class Descriptions {

    private final GroupCoordinator coordinator;
    private final GroupMemory memory;

    Descriptions(GroupCoordinator coordinator, GroupMemory memory) {
        this.memory = memory;
        this.coordinator = coordinator;
    }

    CompletableFuture<ListGroupsResponseData> list(
            ListGroupsRequestData request, CallerContext caller) {
        if (memory.isLoading()) {
            throw Errors.COORDINATOR_LOAD_IN_PROGRESS.exception();
        }
        List<ListGroupsResponseData.ListedGroup> unloaded = unloaded(request);
        return coordinator
                .listGroups(caller, request)
                .thenApply(all ->
                        all.setGroups(
                                Stream.concat(all.groups().stream(), unloaded.stream())
                                        .filter(each -> caller.access().seesGroup(each.groupId()))
                                        .toList()));
    }

    /** Their type and state are not known, so they match no filter. */
    private List<ListGroupsResponseData.ListedGroup> unloaded(ListGroupsRequestData request) {
        if (!request.statesFilter().isEmpty() || !request.typesFilter().isEmpty()) {
            return List.of();
        }
        return memory.ledgers().stream()
                .flatMap(ledger -> ledger.unloaded().stream())
                .map(group ->
                        new ListGroupsResponseData.ListedGroup()
                                .setGroupId(group)
                                .setGroupType(GroupListing.UNLOADED)
                                .setGroupState(GroupListing.UNLOADED))
                .toList();
    }

    CompletableFuture<DescribeGroupsResponseData> classic(
            DescribeGroupsRequestData request, CallerContext caller) {
        return allowed(
                        request.groups(),
                        caller,
                        names -> coordinator.describeGroups(caller, names),
                        group ->
                                request.includeAuthorizedOperations() && group.errorCode() == 0
                                        ? group.setAuthorizedOperations(
                                                operations(caller, group.groupId()))
                                        : group,
                        (name, error) ->
                                new DescribeGroupsResponseData.DescribedGroup()
                                        .setGroupId(name)
                                        .setErrorCode(error.code()))
                .thenApply(new DescribeGroupsResponseData()::setGroups);
    }

    CompletableFuture<ConsumerGroupDescribeResponseData> consumer(
            ConsumerGroupDescribeRequestData request, CallerContext caller) {
        BiFunction<String, Errors, ConsumerGroupDescribeResponseData.DescribedGroup> refused =
                (name, error) ->
                        new ConsumerGroupDescribeResponseData.DescribedGroup()
                                .setGroupId(name)
                                .setErrorCode(error.code());
        return allowed(
                        request.groupIds(),
                        caller,
                        names -> coordinator.consumerGroupDescribe(caller, names),
                        group -> {
                            if (!seesAll(caller, topics(group))) {
                                return refused.apply(
                                        group.groupId(), Errors.TOPIC_AUTHORIZATION_FAILED);
                            }
                            return request.includeAuthorizedOperations() && group.errorCode() == 0
                                    ? group.setAuthorizedOperations(
                                            operations(caller, group.groupId()))
                                    : group;
                        },
                        refused)
                .thenApply(new ConsumerGroupDescribeResponseData()::setGroups);
    }

    CompletableFuture<StreamsGroupDescribeResponseData> streams(
            StreamsGroupDescribeRequestData request, CallerContext caller) {
        BiFunction<String, Errors, StreamsGroupDescribeResponseData.DescribedGroup> refused =
                (name, error) ->
                        new StreamsGroupDescribeResponseData.DescribedGroup()
                                .setGroupId(name)
                                .setErrorCode(error.code());
        return allowed(
                        request.groupIds(),
                        caller,
                        names -> coordinator.streamsGroupDescribe(caller, names, false),
                        group -> {
                            if (!seesAll(caller, topics(group))) {
                                return refused.apply(
                                        group.groupId(), Errors.TOPIC_AUTHORIZATION_FAILED);
                            }
                            return request.includeAuthorizedOperations() && group.errorCode() == 0
                                    ? group.setAuthorizedOperations(
                                            operations(caller, group.groupId()))
                                    : group;
                        },
                        refused)
                .thenApply(new StreamsGroupDescribeResponseData()::setGroups);
    }

    CompletableFuture<ShareGroupDescribeResponseData> share(
            ShareGroupDescribeRequestData request, CallerContext caller) {
        BiFunction<String, Errors, ShareGroupDescribeResponseData.DescribedGroup> refused =
                (name, error) ->
                        new ShareGroupDescribeResponseData.DescribedGroup()
                                .setGroupId(name)
                                .setErrorCode(error.code());
        return allowed(
                        request.groupIds(),
                        caller,
                        names -> coordinator.shareGroupDescribe(caller, names),
                        group -> {
                            if (!seesAll(caller, topics(group))) {
                                return refused.apply(
                                        group.groupId(), Errors.TOPIC_AUTHORIZATION_FAILED);
                            }
                            return request.includeAuthorizedOperations() && group.errorCode() == 0
                                    ? group.setAuthorizedOperations(
                                            operations(caller, group.groupId()))
                                    : group;
                        },
                        refused)
                .thenApply(new ShareGroupDescribeResponseData()::setGroups);
    }

    /** Describes the groups that the caller may see, and refuses the others. */
    private <G> CompletableFuture<List<G>> allowed(
            List<String> names,
            CallerContext caller,
            Function<List<String>, CompletableFuture<List<G>>> describe,
            UnaryOperator<G> told,
            BiFunction<String, Errors, G> refused) {
        List<String> allowed = new ArrayList<>();
        List<G> denied = new ArrayList<>();
        for (String name : names) {
            Errors error =
                    caller.allowsOnGroup(Operation.DESCRIBE, name)
                            ? availability(name)
                            : Errors.GROUP_AUTHORIZATION_FAILED;
            if (error == Errors.NONE) {
                allowed.add(name);
            } else {
                denied.add(refused.apply(name, error));
            }
        }
        return describe.apply(allowed)
                .thenApply(groups ->
                        Stream.concat(groups.stream().map(told), denied.stream()).toList());
    }

    /** Tools describe every group, so a description does not load one. */
    private Errors availability(String group) {
        try {
            return memory.ledgerOf(group).isUnloaded(group) ? Errors.POLICY_VIOLATION : Errors.NONE;
        } catch (ApiException e) {
            return Errors.forException(e);
        }
    }

    private static Stream<String> topics(ConsumerGroupDescribeResponseData.DescribedGroup group) {
        Stream<String> assigned =
                group.members().stream()
                        .flatMap(
                                member -> Stream.of(member.assignment(), member.targetAssignment()))
                        .flatMap(assignment -> assignment.topicPartitions().stream())
                        .map(each -> each.topicName());
        return Stream.concat(
                assigned,
                group.members().stream().flatMap(member -> member.subscribedTopicNames().stream()));
    }

    private static Stream<String> topics(StreamsGroupDescribeResponseData.DescribedGroup group) {
        return Stream.ofNullable(group.topology())
                .flatMap(topology -> Stream.ofNullable(topology.subtopologies()))
                .flatMap(List::stream)
                .flatMap(part ->
                        Stream.of(
                                part.sourceTopics().stream(),
                                part.repartitionSinkTopics().stream(),
                                part.repartitionSourceTopics().stream().map(each -> each.name()),
                                part.stateChangelogTopics().stream().map(each -> each.name())))
                .flatMap(names -> names);
    }

    private static Stream<String> topics(ShareGroupDescribeResponseData.DescribedGroup group) {
        return group.members().stream()
                .flatMap(member -> member.assignment().topicPartitions().stream())
                .map(each -> each.topicName());
    }

    private static boolean seesAll(CallerContext caller, Stream<String> topics) {
        return topics.allMatch(topic -> caller.allowsOnTopic(Operation.DESCRIBE, topic));
    }

    private static int operations(CallerContext caller, String group) {
        return AuthorizedOperations.onGroup(caller.access(), group);
    }
}
