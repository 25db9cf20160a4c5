package io.mlog.links.sync;

import io.mlog.links.source.Source;
import io.mlog.links.sync.GroupOffsets.Group;
import io.mlog.model.MlogException;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import org.apache.kafka.common.acl.AccessControlEntryFilter;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeAclsRequest;
import org.apache.kafka.common.requests.DescribeAclsResponse;
import org.apache.kafka.common.requests.HeartbeatRequest;
import org.apache.kafka.common.requests.HeartbeatResponse;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePatternFilter;
import org.apache.kafka.common.resource.ResourceType;

/** Finds out what the link's user may do with the groups of a source. Blocks; changes nothing. */
public record SourceGroups(Source source) {
    /** What to report to an operator unless {@link #areAllListed}. */
    public static final String HIDDEN =
            "the source may hide groups from the link's user, so their offsets are unknown: grant the user DESCRIBE on the cluster and on all groups";

    private static final int MAX_CHECKED_GROUPS = 200;
    private static final String PROBE = "mlog-link-permission-check";

    /**
     * Without DESCRIBE on the cluster, Kafka silently lists only the groups that the user may
     * describe. Listing ACLs needs the same permission, but reports its lack.
     */
    public boolean areAllListed() {
        var none =
                new AclBindingFilter(
                        new ResourcePatternFilter(ResourceType.GROUP, PROBE, PatternType.LITERAL),
                        AccessControlEntryFilter.ANY);
        try {
            Errors error =
                    source.send(
                                    source.anyNode(),
                                    new DescribeAclsRequest.Builder(none),
                                    DescribeAclsResponse.class)
                            .error()
                            .error();
            return error == Errors.NONE || error == Errors.SECURITY_DISABLED;
        } catch (MlogException failure) {
            if (Source.isCausedBy(failure, UnsupportedVersionException.class)) {
                return false;
            }
            throw failure;
        }
    }

    /** Any broker checks READ on the group before it rejects the heartbeat of an unknown member. */
    boolean mayCommit(String group) {
        var heartbeat =
                new HeartbeatRequestData().setGroupId(group).setMemberId(PROBE).setGenerationId(-1);
        return source.send(
                                source.anyNode(),
                                new HeartbeatRequest.Builder(heartbeat),
                                HeartbeatResponse.class)
                        .error()
                != Errors.GROUP_AUTHORIZATION_FAILED;
    }

    /**
     * The groups with offsets in these topics, for which the user may not commit.
     *
     * @param unchecked receives the number of groups that were not checked, if there are any
     */
    public List<String> readOnly(Predicate<String> topics, IntConsumer unchecked) {
        GroupOffsets offsets = new GroupOffsets(new SourceBrokers(source), topics);
        List<Group> all = offsets.from("");
        if (all.size() > MAX_CHECKED_GROUPS) {
            unchecked.accept(all.size() - MAX_CHECKED_GROUPS);
        }
        return all.stream()
                .limit(MAX_CHECKED_GROUPS)
                .filter(group -> !mayCommit(group.name()) && mayHaveOffsets(offsets, group))
                .map(Group::name)
                .toList();
    }

    private static boolean mayHaveOffsets(GroupOffsets offsets, Group group) {
        try {
            return !GroupOffsets.of(offsets.read(List.of(group), false), group).isEmpty();
        } catch (MlogException unreadable) {
            return true;
        }
    }
}
