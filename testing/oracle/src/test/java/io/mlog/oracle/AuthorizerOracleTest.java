package io.mlog.oracle;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.access.AclRules;
import io.mlog.core.access.CoveredResources;
import io.mlog.core.access.UserGroups;
import io.mlog.model.Acl;
import io.mlog.model.AddressRange;
import io.mlog.model.Operation;
import io.mlog.model.Principals;
import io.mlog.model.ResourceType;
import io.mlog.scale.Scale;
import java.io.IOException;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.metrics.internals.PluginMetricsImpl;
import org.apache.kafka.common.network.ClientInformation;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.metadata.authorizer.StandardAcl;
import org.apache.kafka.metadata.authorizer.StandardAuthorizer;
import org.apache.kafka.server.authorizer.Action;
import org.apache.kafka.server.authorizer.AuthorizationResult;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Our rules of ACLs beside Kafka's own authorizer, on random sets and questions from few names, so
 * that they meet.
 */
@Tag("scaled")
@Timeout(600)
final class AuthorizerOracleTest {
    private static final int SETS = Scale.of(2_000, 10_000);
    private static final int QUESTIONS = 20;

    /**
     * None is longer than {@code *} and begins with it: Kafka applies no rule for all names to such
     * a one, and we do.
     */
    private static final List<String> NAMES =
            List.of("a", "aa", "ab", "aba", "abb", "abba", "ac", "b", "ba", "*");

    private static final List<String> USERS = List.of("ann", "ben", "ANONYMOUS");
    private static final List<String> ADDRESSES =
            List.of("10.0.0.1", "10.0.0.130", "10.1.0.1", "fd00:0:0:0:0:0:0:1");
    private static final List<String> RANGES =
            List.of(
                    "10.0.0.0/8",
                    "10.0.0.0/25",
                    "10.0.0.128/25",
                    "0.0.0.0/0",
                    "fd00::/16",
                    "fe00::/7");
    private static final List<Operation> ASKED =
            Stream.of(Operation.values()).filter(each -> each != Operation.ALL).toList();

    private final Random random = new Random(17);
    private final Metrics metrics = new Metrics();
    private final StandardAuthorizer kafkas = new StandardAuthorizer();

    @BeforeEach
    void start() {
        kafkas.withPluginMetrics(new PluginMetricsImpl(metrics, Map.of()));
        kafkas.configure(Map.of());
        kafkas.completeInitialLoad();
    }

    @AfterEach
    void stop() throws IOException {
        kafkas.close();
        metrics.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void everyAnswerIsKafkas(boolean allowEveryone) {
        kafkas.configure(Map.of("allow.everyone.if.no.acl.found", allowEveryone));
        int allowed = 0;
        for (int set = 0; set < SETS; set++) {
            List<Acl> acls = load();
            AclRules ours = new AclRules(acls, List.of());
            CoveredResources covered = new CoveredResources(acls);
            for (int question = 0; question < QUESTIONS; question++) {
                RequestContext client = client();
                ResourceType type = type();
                String name = name(type);
                Operation operation = any(ASKED);
                Action action =
                        new Action(
                                AclOperation.fromCode(operation.kafkaCode()),
                                pattern(type, name, false),
                                1,
                                false,
                                false);
                boolean expected =
                        kafkas.authorize(client, List.of(action))
                                .contains(AuthorizationResult.ALLOWED);
                boolean open = allowEveryone && !covered.contains(type, name);
                assertThat(open || ours.allow(asker(ours, client), operation, type, name))
                        .as("%s %s under %s", client, action, acls)
                        .isEqualTo(expected);
                assertThat(
                                ours.deciding(asker(ours, client), operation, type, name)
                                        .filter(Acl::allow)
                                        .isPresent())
                        .as("the deciding ACL of %s %s under %s", client, action, acls)
                        .isEqualTo(expected && !open);
                allowed += expected ? 1 : 0;
            }
        }
        assertThat(allowed)
                .as("both answers are common")
                .isBetween(SETS * QUESTIONS / 10, SETS * QUESTIONS * 9 / 10);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void soIsWhetherThereIsSomeTopicToWriteTo(boolean allowEveryone) {
        kafkas.configure(Map.of("allow.everyone.if.no.acl.found", allowEveryone));
        for (int set = 0; set < SETS; set++) {
            List<Acl> acls = load();
            RequestContext client = client();
            AuthorizationResult expected =
                    kafkas.authorizeByResourceType(
                            client,
                            AclOperation.WRITE,
                            org.apache.kafka.common.resource.ResourceType.TOPIC);
            boolean open =
                    allowEveryone && !new CoveredResources(acls).containsAll(ResourceType.TOPIC);
            AclRules ours = new AclRules(acls, List.of());
            assertThat(open || ours.allowOnSomeTopic(asker(ours, client), Operation.WRITE))
                    .as("%s under %s", client, acls)
                    .isEqualTo(expected == AuthorizationResult.ALLOWED);
        }
    }

    private List<Acl> load() {
        List<Acl> acls = Stream.generate(this::acl).limit(random.nextInt(40)).distinct().toList();
        Map<Uuid, StandardAcl> theirs = new HashMap<>();
        for (Acl acl : acls) {
            theirs.put(
                    new Uuid(1, theirs.size()),
                    StandardAcl.fromAclBinding(
                            new AclBinding(
                                    pattern(acl.resourceType(), acl.name(), acl.prefixed()),
                                    new AccessControlEntry(
                                            acl.principal(),
                                            acl.host(),
                                            AclOperation.fromCode(acl.operation().kafkaCode()),
                                            acl.allow()
                                                    ? AclPermissionType.ALLOW
                                                    : AclPermissionType.DENY))));
        }
        kafkas.loadSnapshot(theirs);
        return acls;
    }

    private Acl acl() {
        ResourceType type = type();
        String host =
                random.nextBoolean() ? Acl.ANY : any(random.nextBoolean() ? RANGES : ADDRESSES);
        return new Acl(
                type,
                name(type),
                random.nextBoolean(),
                random.nextBoolean() ? Acl.ANY_USER : Principals.ofUser(any(USERS)),
                host,
                random.nextInt(4) == 0 ? Operation.ALL : any(ASKED),
                random.nextInt(4) > 0);
    }

    private RequestContext client() {
        return new RequestContext(
                new RequestHeader(ApiKeys.METADATA, (short) 1, "app", 1),
                "1",
                InetAddress.ofLiteral(any(ADDRESSES)),
                new KafkaPrincipal("User", any(USERS)),
                new ListenerName("one"),
                SecurityProtocol.SASL_SSL,
                ClientInformation.EMPTY,
                false);
    }

    private static AclRules.Asker asker(AclRules rules, RequestContext client) {
        return rules.asker(
                UserGroups.of(client.principal().toString()),
                AddressRange.parse(client.clientAddress().getHostAddress()));
    }

    private static ResourcePattern pattern(ResourceType type, String name, boolean prefixed) {
        return new ResourcePattern(
                org.apache.kafka.common.resource.ResourceType.fromCode(type.kafkaCode()),
                name,
                prefixed ? PatternType.PREFIXED : PatternType.LITERAL);
    }

    private ResourceType type() {
        return random.nextInt(3) > 0 ? ResourceType.TOPIC : any(List.of(ResourceType.values()));
    }

    private String name(ResourceType type) {
        return type == ResourceType.CLUSTER ? ResourceType.CLUSTER_NAME : any(NAMES);
    }

    private <T> T any(List<T> all) {
        return all.get(random.nextInt(all.size()));
    }
}
