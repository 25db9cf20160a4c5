package io.mlog.systemtests.links;

import static io.mlog.systemtests.links.Site.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.fixtures.Await;
import io.mlog.systemtests.harness.ApacheKafka;
import io.mlog.systemtests.harness.TestBroker;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The ACLs and quotas of a Kafka cluster with an authorizer. */
class AccessCopyTest {
    private static final AclBinding TEAM =
            new AclBinding(
                    new ResourcePattern(ResourceType.TOPIC, "ear", PatternType.PREFIXED),
                    reader("team", "early").entry());

    @Test
    void additionsAndRemovalsAreCopiedUntilTheCutoverButNeverTheFence(@TempDir Path directory)
            throws Exception {
        try (ApacheKafka kafka = ApacheKafka.in(directory.resolve("kafka")).authorizer().start();
                TestBroker broker = TestBroker.in(directory.resolve("mlog"));
                Site source = Site.at(kafka.address());
                Site target = Site.at(broker.address())) {
            broker.start();
            source.createTopic("early", 1);
            source.createTopic("late", 1);
            target.mlog("acl", "add", "--user", "both", "--operation", "read", "--topic", "late")
                    .ok();
            setQuota(target, "user", "both", "producer_byte_rate", 111.0);
            source.admin()
                    .createAcls(
                            List.of(
                                    reader("both", "late"),
                                    reader("leaver", "late"),
                                    reader("stayer", "early"),
                                    member("stayer", "moved-group"),
                                    member("leaver", "retired-group"),
                                    TEAM))
                    .all()
                    .get();
            setQuota(source, "user", "both", "producer_byte_rate", 222.0);
            setQuota(source, "user", "leaver", "producer_byte_rate", 333.0);
            setQuota(source, "client-id", null, "consumer_byte_rate", 4e9);
            setQuota(source, "user", "stayer", "controller_mutation_rate", 5.0);

            target.mlog("link", "create", "old", "--from", source.address(), "--yes").ok();
            // The topics exist now, so their ACLs must not arrive later.
            assertThat(target.mlog("acl", "list").ok().out()).contains("leaver", "retired-group");
            awaitQuotas(target, 111.0, 333.0, 4e9);
            target.awaitOutput("controller_mutation_rate", "why", "cluster");

            target.mlog("link", "cutover", "old", "--topics", "early", "--yes").ok();
            assertThat(source.admin().describeAcls(AclBindingFilter.ANY).values().get())
                    .anyMatch(acl -> acl.entry().permissionType() == AclPermissionType.DENY);
            source.admin()
                    .deleteAcls(
                            Stream.of(
                                            reader("both", "late"),
                                            reader("leaver", "late"),
                                            reader("stayer", "early"),
                                            member("stayer", "moved-group"),
                                            member("leaver", "retired-group"),
                                            TEAM)
                                    .map(AclBinding::toFilter)
                                    .toList())
                    .all()
                    .get();
            setQuota(source, "user", "both", "producer_byte_rate", null);
            setQuota(source, "user", "leaver", "producer_byte_rate", null);
            setQuota(source, "client-id", null, "consumer_byte_rate", 5e9);
            awaitQuotas(target, 111.0, 5e9);
            target.mlog("link", "cutover", "old", "--yes").ok();

            setQuota(source, "user", "newcomer", "producer_byte_rate", 666.0);
            source.createTopic("stray", 1);
            target.awaitOutput("mlog link alter old --topics stray", "why", "cluster");
            // Groups are still copied, so the second of them proves a complete round.
            for (String group : List.of("one", "two")) {
                source.commit(group, "late", 0, 0);
                Await.until(LIMIT, "group " + group, () -> !target.committed(group).isEmpty());
            }
            assertThat(quotas(target)).containsExactly(111.0, 5e9);
            assertThat(target.mlog("acl", "list").ok().out())
                    .contains("both", "stayer", "team", "moved-group")
                    .doesNotContainIgnoringCase("leaver", "deny");
            assertThat(broker.output())
                    .contains("User:leaver from * to READ TOPIC late for link old");

            assertThat(target.admin().listTopics().names().get()).doesNotContain("stray");
            target.mlog("link", "alter", "old", "--topics", "stray").ok();
            target.awaitCopy(source, "stray");
        }
    }

    private static AclBinding reader(String user, String topic) {
        return new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, topic, PatternType.LITERAL),
                new AccessControlEntry(
                        "User:" + user, "*", AclOperation.READ, AclPermissionType.ALLOW));
    }

    private static AclBinding member(String user, String group) {
        return new AclBinding(
                new ResourcePattern(ResourceType.GROUP, group, PatternType.LITERAL),
                reader(user, group).entry());
    }

    private static void setQuota(
            Site site, String type, @Nullable String name, String key, @Nullable Double value)
            throws Exception {
        site.admin()
                .alterClientQuotas(
                        List.of(
                                new ClientQuotaAlteration(
                                        new ClientQuotaEntity(Collections.singletonMap(type, name)),
                                        List.of(new ClientQuotaAlteration.Op(key, value)))))
                .all()
                .get();
    }

    private static void awaitQuotas(Site site, Double... values) {
        Await.until(
                LIMIT, "the quotas " + List.of(values), () -> quotas(site).equals(List.of(values)));
    }

    private static List<Double> quotas(Site site) throws Exception {
        return site
                .admin()
                .describeClientQuotas(ClientQuotaFilter.all())
                .entities()
                .get()
                .values()
                .stream()
                .flatMap(each -> each.values().stream())
                .sorted()
                .toList();
    }
}
