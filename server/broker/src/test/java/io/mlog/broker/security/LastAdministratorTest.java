package io.mlog.broker.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.model.Acl;
import io.mlog.model.Operation;
import io.mlog.model.ResourceType;
import io.mlog.model.RoleMember;
import io.mlog.protocol.AlterAcls;
import io.mlog.protocol.AlterResources;
import io.mlog.protocol.AlterRoles;
import io.mlog.protocol.AlterUser;
import io.mlog.protocol.ListRoles;
import io.mlog.protocol.RpcRequest;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.UserScramCredentialDeletion;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the deletion of a user, and other changes of access, must leave behind. */
final class LastAdministratorTest {
    private static final String REJECTED = "without an administrator";

    private final Path directory;

    LastAdministratorTest(@TempDir Path directory) {
        this.directory = directory;
    }

    @Test
    void theLastSuperUserKeepsOneCredential() throws Exception {
        try (var broker = new SecuredBroker(directory, "super-users=User:absent;Group:ops");
                Wire admin = as(broker, "admin")) {
            assertThat(admin.ask(deletion("admin")).toString()).contains(REJECTED, "User:admin");

            removeCredential(broker.admin(), "SCRAM-SHA-256");
            assertThatThrownBy(() -> removeCredential(broker.admin(), "SCRAM-SHA-512"))
                    .hasCauseInstanceOf(PolicyViolationException.class);

            broker.addUser("absent");
            assertThat(admin.ask(deletion("admin"))).isInstanceOf(AlterUser.Response.class);
        }
    }

    @Test
    void aSuperUserWithACertificateIsAnAdministrator() throws Exception {
        try (var broker = new SecuredBroker(directory, "super-users=User:CN=client");
                Wire admin = as(broker, "admin")) {
            assertThat(admin.ask(deletion("admin"))).isInstanceOf(AlterUser.Response.class);
        }
    }

    @Test
    void theLastAdministratorKeepsItsRoleAndTheAcl() throws Exception {
        Acl grant = alterCluster("Role:ops", "127.0.0.0/8", true);
        RoleMember member = new RoleMember("ops", "User:ann");
        try (var broker = new SecuredBroker(directory, "acls=on");
                Wire admin = as(broker, "admin")) {
            broker.addUser("ann");
            broker.addUser("ben");
            admin.ask(roles(List.of(member), List.of(), grant));
            admin.ask(
                    roles(
                            List.of(new RoleMember("guests", "User:ben")),
                            List.of(),
                            alterCluster("Role:guests", "*", false)));
            assertThat(admin.ask(deletion("admin"))).isInstanceOf(AlterUser.Response.class);

            try (Wire ann = as(broker, "ann");
                    Admin kafka = Admin.create(broker.client("ann"))) {
                for (RpcRequest<?> request :
                        List.<RpcRequest<?>>of(
                                deletion("ann"),
                                roles(List.of(), List.of(member)),
                                roles(List.of(new RoleMember("guests", "User:ann")), List.of()),
                                roles(List.of(), List.of(), alterCluster("User:*", "*", false)),
                                new AlterAcls.Request(List.of(), List.of(grant)),
                                new AlterResources.Request(
                                        List.of(
                                                AlterResources.Change.ofAcls(
                                                        List.of(), List.of(grant))),
                                        true))) {
                    assertThat(ann.ask(request).toString()).as("%s", request).contains(REJECTED);
                }
                assertThatThrownBy(kafka.deleteAcls(List.of(AclBindingFilter.ANY)).all()::get)
                        .hasMessageContaining(REJECTED);

                var replacement =
                        new AlterAcls.Request(
                                List.of(alterCluster("User:ann", "*", true)), List.of(grant));
                assertThat(ann.ask(replacement)).isInstanceOf(AlterAcls.Response.class);
            }
        }
    }

    @Test
    void aDeletedUserLeavesItsRolesExceptOneThatRestrictsItsAcls() throws Exception {
        RoleMember restricting = new RoleMember("interns", "User:ben");
        RoleMember ofAnother = new RoleMember("readers", "User:cy");
        try (var broker = new SecuredBroker(directory, "acls=on");
                Wire admin = as(broker, "admin")) {
            broker.addUser("ann");
            broker.addUser("ben");
            broker.addAcls("ben", List.of("ALLOW READ TOPIC *"));
            broker.addAcls("Role:interns", List.of("DENY READ TOPIC payroll"));
            admin.ask(
                    roles(
                            List.of(
                                    new RoleMember("readers", "User:ann"),
                                    new RoleMember("interns", "User:ann"),
                                    new RoleMember("readers", "User:ben"),
                                    restricting,
                                    ofAnother),
                            List.of()));

            admin.ask(deletion("ann"));
            admin.ask(deletion("ben"));

            assertThat(admin.ask(new ListRoles.Request()))
                    .isEqualTo(new ListRoles.Response(List.of(restricting, ofAnother)));
        }
    }

    private static void removeCredential(Admin kafka, String mechanism) throws Exception {
        var removal =
                new UserScramCredentialDeletion(
                        "admin",
                        org.apache.kafka.clients.admin.ScramMechanism.fromMechanismName(mechanism));
        kafka.alterUserScramCredentials(List.of(removal)).all().get();
    }

    private static AlterRoles.Request roles(
            List<RoleMember> add, List<RoleMember> remove, Acl... acls) {
        return new AlterRoles.Request(add, remove, List.of(acls), List.of(), false);
    }

    private static AlterUser.Request deletion(String user) {
        return new AlterUser.Request(user, List.of());
    }

    private static Acl alterCluster(String principal, String host, boolean allow) {
        return new Acl(
                ResourceType.CLUSTER,
                ResourceType.CLUSTER_NAME,
                false,
                principal,
                host,
                Operation.ALTER,
                allow);
    }

    private static Wire as(SecuredBroker broker, String user) throws Exception {
        Wire wire = broker.plain();
        wire.logIn(user, SecuredBroker.password(user));
        return wire;
    }
}
