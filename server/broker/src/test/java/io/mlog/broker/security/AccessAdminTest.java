package io.mlog.broker.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.model.Acl;
import io.mlog.model.Operation;
import io.mlog.model.ResourceType;
import io.mlog.model.RoleMember;
import io.mlog.model.ScramMechanism;
import io.mlog.protocol.AlterAcls;
import io.mlog.protocol.AlterLink;
import io.mlog.protocol.AlterResources;
import io.mlog.protocol.AlterRoles;
import io.mlog.protocol.AlterUser;
import io.mlog.protocol.Authenticate;
import io.mlog.protocol.RpcRequest;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Who can change users, roles and ACLs where no ACL protects the cluster. */
final class AccessAdminTest {
    private static final String DENIED = "CLUSTER_AUTHORIZATION_FAILED";
    private static final String OPEN_CLUSTER = "acls=on allow-everyone-if-no-acl-found=true";
    private static final List<Acl> ACL =
            List.of(
                    new Acl(
                            ResourceType.TOPIC,
                            "orders",
                            false,
                            "User:ann",
                            "*",
                            Operation.READ,
                            true));
    private static final List<RoleMember> MEMBER = List.of(new RoleMember("ops", "User:ann"));

    private static final List<RpcRequest<?>> DIRECT =
            List.of(
                    password("ben"),
                    new AlterUser.Request("ben", List.of()),
                    new AlterAcls.Request(ACL, List.of()),
                    new AlterAcls.Request(List.of(), ACL),
                    new AlterRoles.Request(MEMBER, List.of(), List.of(), List.of(), false),
                    new AlterRoles.Request(List.of(), MEMBER, List.of(), List.of(), false),
                    new AlterResources.Request(
                            List.of(AlterResources.Change.ofAcls(ACL, List.of())), false));

    /** The addresses are invalid, so no request opens a connection. */
    private static final List<String> INDIRECT =
            List.of(
                    "'RestoreCluster','from':'none'",
                    "'CreateLink','name':'old','from':[]",
                    "'AlterLink','name':'old','from':['']",
                    "'AlterLink','name':'old','properties':{'a':'b'}",
                    "'AlterLink','name':'old','topics':['.*']",
                    "'AlterLink','name':'old','exclude':['']",
                    "'ReverseLink','clusterId':'a','sourceClusterId':'b','connection':{}");

    private final Path directory;

    AccessAdminTest(@TempDir Path directory) {
        this.directory = directory;
    }

    @ParameterizedTest
    @ValueSource(strings = {"login=optional", "acls=trial", OPEN_CLUSTER})
    void onlyASuperUserChangesOtherUsersRolesAndAcls(String settings) throws Exception {
        try (var broker = withUsers(settings);
                Wire anonymous = broker.plain();
                Wire ann = as(broker, "ann");
                Wire admin = as(broker, "admin");
                Admin kafka = Admin.create(broker.client("ann"))) {
            assertThatThrownBy(setPassword(kafka, "admin")::get)
                    .hasCauseInstanceOf(ClusterAuthorizationException.class)
                    .hasMessageContaining("super-users");
            assertThat(broker.audit.has("User:ann", "change other users")).isTrue();

            for (RpcRequest<?> request : DIRECT) {
                assertThat(send(ann, request)).as("%s", request).contains(DENIED);
                assertThat(send(anonymous, request)).as("%s", request).contains(DENIED);
                assertThat(send(admin, request)).as("%s", request).doesNotContain("FAILED");
            }
            for (String request : INDIRECT) {
                assertThat(send(ann, request)).as(request).contains(DENIED);
                assertThat(send(admin, request)).as(request).doesNotContain(DENIED);
            }
            assertThat(send(ann, AlterLink.Request.pausing("old", true, false)))
                    .doesNotContain(DENIED);
        }
    }

    @Test
    void aUserChangesItsOwnPasswordButCreatesNone() throws Exception {
        try (var broker = withUsers("login=required");
                Wire certified = broker.tls(SelfSigned.named("client"));
                Wire ann = as(broker, "ann");
                Wire later = broker.plain();
                Admin kafka = Admin.create(broker.client("ann"))) {
            setPassword(kafka, "ann").get();

            assertThat(later.logIn("ann", "changed")).isInstanceOf(Authenticate.Response.class);
            assertThat(ann.ask(password("ann"))).isInstanceOf(AlterUser.Response.class);
            assertThat(send(certified, "'DescribeCaller'")).contains("User:CN=client");
            assertThat(send(certified, password("CN=client"))).contains(DENIED);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"acls=trial", OPEN_CLUSTER})
    void anAclForTheClusterAlsoSuffices(String settings) throws Exception {
        try (var broker = withUsers(settings);
                Admin kafka = Admin.create(broker.client("ann"))) {
            broker.addAcls("ben", List.of("ALLOW READ TOPIC orders"));
            assertThatThrownBy(kafka.deleteAcls(List.of(AclBindingFilter.ANY)).all()::get)
                    .hasCauseInstanceOf(ClusterAuthorizationException.class);

            broker.addAcls("ann", List.of("ALLOW ALTER CLUSTER kafka-cluster"));

            assertThat(kafka.deleteAcls(List.of(AclBindingFilter.ANY)).all().get()).hasSize(2);
        }
    }

    @Test
    void anOpenClusterDoesNotExposeATopicWithAclsToDeletion() throws Exception {
        try (var broker = withUsers(OPEN_CLUSTER);
                Admin kafka = Admin.create(broker.client("ann"))) {
            broker.topic("open");
            broker.topic("closed");
            broker.addAcls("ann", List.of("ALLOW READ TOPIC closed"));

            kafka.deleteTopics(List.of("open")).all().get();
            assertThatThrownBy(kafka.deleteTopics(List.of("closed")).all()::get)
                    .hasCauseInstanceOf(TopicAuthorizationException.class);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"login=optional", "super-users=User:admin", "login=off"})
    void aFindingNamesAuthenticationWithoutASuperUser(String setting) throws Exception {
        try (var broker = new SecuredBroker(directory, "bootstrap-user=", setting);
                Wire anonymous = broker.plain()) {
            assertThat(send(anonymous, "'ListFindings'").contains("NO_SUPER_USER"))
                    .isEqualTo(setting.equals("login=optional"));
            assertThat(send(anonymous, password("ann")).contains(DENIED))
                    .isEqualTo(!setting.equals("login=off"));
        }
    }

    private SecuredBroker withUsers(String settings) throws Exception {
        SecuredBroker broker = new SecuredBroker(directory, settings.split(" ", -1));
        broker.addUser("ann");
        return broker;
    }

    private static Wire as(SecuredBroker broker, String user) throws Exception {
        Wire wire = broker.plain();
        wire.logIn(user, SecuredBroker.password(user));
        return wire;
    }

    private static String send(Wire wire, RpcRequest<?> request) throws Exception {
        return wire.ask(request).toString();
    }

    private static String send(Wire wire, String typeAndFields) throws Exception {
        return wire.json("{'id':1,'type':%s}".formatted(typeAndFields).replace('\'', '"'));
    }

    private static AlterUser.Request password(String user) {
        return new AlterUser.Request(
                user, List.of(AlterUser.Salted.of(ScramMechanism.SHA_256, "other")));
    }

    private static Future<Void> setPassword(Admin kafka, String user) {
        var scram =
                new ScramCredentialInfo(
                        org.apache.kafka.clients.admin.ScramMechanism.SCRAM_SHA_512, 4096);
        return kafka.alterUserScramCredentials(
                        List.of(new UserScramCredentialUpsertion(user, scram, "changed")))
                .all();
    }
}
