package io.mlog.systemtests.links;

import static io.mlog.systemtests.links.CutoverSteps.assertReadOnly;
import static io.mlog.systemtests.links.CutoverSteps.openTransaction;
import static io.mlog.systemtests.links.CutoverSteps.sizeLimit;
import static io.mlog.systemtests.links.CutoverSteps.write;
import static org.apache.kafka.common.acl.AclOperation.ALTER;
import static org.apache.kafka.common.acl.AclOperation.ALTER_CONFIGS;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE;
import static org.apache.kafka.common.acl.AclOperation.READ;
import static org.apache.kafka.common.acl.AclOperation.WRITE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.client.AdminClient;
import io.mlog.protocol.SwitchLink;
import io.mlog.systemtests.harness.ApacheKafka;
import io.mlog.systemtests.harness.Ran;
import io.mlog.systemtests.harness.TestBroker;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A link whose user gets its permissions on Kafka one by one. The steps share that broker. */
final class FewPermissionsTest {
    private Site kafka;
    private Site mlog;

    @Test
    void whatTheUserCannotSeeOrDoIsReportedBeforeAnyChange(@TempDir Path directory)
            throws Exception {
        try (ApacheKafka source = ApacheKafka.in(directory.resolve("kafka")).authorizer().start();
                TestBroker broker = TestBroker.in(directory.resolve("mlog"));
                Site first = Site.at(source.address());
                Site second = Site.at(broker.address())) {
            kafka = first;
            mlog = second;
            broker.start();
            for (String topic : List.of("orders", "accepted", "purged")) {
                kafka.createTopic(topic, 1);
                kafka.produce(topic, 0, 100);
            }
            kafka.commit("billing", "orders", 0, 40);
            kafka.allow("link", ResourceType.TOPIC, "*", READ, WRITE, ALTER_CONFIGS);
            String file =
                    Site.clientFile(directory.resolve("link.properties"), source.login("link"));

            assertThat(
                            mlog.mlog("link", "create", "old", "--source-config", file, "--yes")
                                    .ok()
                                    .out())
                    .contains("to see all groups", "ALTER on the cluster, or CLUSTER_ACTION");

            hiddenGroupsAreUnknown();
            aRollbackWithoutMarkersNeedsNothingOnTheCluster();
            aPurgeStopsTheCopyWhileGroupsAreHidden();
            alterOnTheClusterAllowsBothFencesAndMarkers();
        }
    }

    private void hiddenGroupsAreUnknown() throws Exception {
        Ran verified = mlog.mlog("link", "verify", "old");
        assertThat(verified.exit()).isOne();
        assertThat(verified.out()).contains("may hide groups");
        assertThat(mlog.mlog("link", "describe", "old").ok().out())
                .contains("not possible yet", "may hide groups");
        mlog.awaitOutput("may hide groups", "why", "cluster");
        assertThat(mlog.mlog("link", "cutover", "old", "--yes").err())
                .contains("may hide groups", "nothing was changed");
        try (AdminClient admin = AdminClient.connect(mlog.address())) {
            var withoutPlan =
                    new SwitchLink.Request(
                            "old",
                            SwitchLink.Kind.CUTOVER,
                            SwitchLink.Action.START,
                            List.of("orders"),
                            false,
                            OptionalLong.empty());
            assertThat(admin.links().runSwitch(withoutPlan, _ -> {}).status())
                    .contains("failed", "may hide groups");
        }
        assertThat(sizeLimit(kafka, "orders").isDefault()).isTrue();
        assertReadOnly(mlog, "orders");
    }

    private void aRollbackWithoutMarkersNeedsNothingOnTheCluster() throws Exception {
        assertThat(
                        mlog.mlog(
                                        "link",
                                        "cutover",
                                        "old",
                                        "--topics",
                                        "accepted",
                                        "--accept-missing-offsets",
                                        "--yes")
                                .ok()
                                .out())
                .contains("offsets are missing: the source may hide groups");
        mlog.produce("accepted", 100, 110);
        mlog.mlog("link", "rollback", "old", "--topics", "accepted", "--yes").ok();
        kafka.assertCopy(mlog, "accepted");
    }

    private void aPurgeStopsTheCopyWhileGroupsAreHidden() throws Exception {
        kafka.allow("link", ResourceType.GROUP, "visible", DESCRIBE);
        mlog.mlog("link", "pause", "old").ok();
        kafka.produce("purged", 100, 110);
        kafka.commit("visible", "purged", 0, 110);
        new RawLog(kafka, "purged").deleteBefore(110);
        mlog.mlog("link", "resume", "old").ok();
        mlog.awaitOutput("deleted offsets 100 to 109 of purged-0", "why", "cluster");
    }

    private void alterOnTheClusterAllowsBothFencesAndMarkers() throws Exception {
        kafka.allow("link", ResourceType.CLUSTER, "kafka-cluster", ALTER);
        assertThat(mlog.mlog("link", "cutover", "old", "--topics", "orders", "--yes").err())
                .contains("GROUP_AUTHORIZATION_FAILED for group 'billing'", "nothing was changed");
        kafka.allow("link", ResourceType.GROUP, "*", DESCRIBE);
        mlog.mlog("link", "resume", "old").ok();
        mlog.awaitCopy(kafka, "purged");

        assertThat(mlog.mlog("link", "cutover", "old", "--topics", "orders", "--yes").ok().out())
                .contains(
                        "add an ACL that denies WRITE",
                        "set max.message.bytes=78",
                        "READ on the groups billing")
                .doesNotContain("CLUSTER_ACTION");
        assertThat(mlog.committed("billing").values()).containsExactly(40L);
        // A super user ignores the ACL, as MSK's IAM clients do.
        assertThatThrownBy(() -> write(kafka, "orders"))
                .hasCauseInstanceOf(RecordTooLargeException.class);

        try (var producer = openTransaction(mlog.address(), Map.of(), "orders")) {
            producer.commitTransaction();
        }
        mlog.commit("billing", "orders", 0, 101);
        String[] rollback = {"link", "rollback", "old", "--topics", "orders", "--yes"};
        assertThat(mlog.mlog(rollback).err())
                .contains("READ on group 'billing'", "nothing was changed");
        kafka.allow("link", ResourceType.GROUP, "billing", READ);
        mlog.mlog(rollback).ok();
        kafka.assertCopy(mlog, "orders");
        assertThat(kafka.committed("billing").values()).containsExactly(101L);
        assertThat(sizeLimit(kafka, "orders").isDefault()).isTrue();
    }
}
