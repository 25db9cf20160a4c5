package io.mlog.core.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.model.Acl;
import io.mlog.model.Operation;
import io.mlog.model.ResourceType;
import io.mlog.model.RoleMember;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Groups and roles. {@code AuthorizerOracleTest} compares the rules of single users with Kafka's.
 */
final class AclRulesTest {
    private static final List<Operation> OPERATIONS =
            List.of(Operation.READ, Operation.WRITE, Operation.DESCRIBE, Operation.ALL);

    /**
     * The reference gives the user's own name to every ACL of its groups and roles, and drops the
     * other ACLs.
     */
    @ParameterizedTest
    @ValueSource(ints = {0, 3, 60})
    void theAclsOfGroupsAndRolesCountLikeTheUsersOwn(int groupCount) {
        Random random = new Random(groupCount);
        Set<Boolean> seen = new HashSet<>();
        for (int round = 0; round < 30; round++) {
            List<String> groups =
                    random.ints(groupCount, 0, 100).mapToObj(i -> "Group:" + i).toList();
            UserGroups user = UserGroups.of("User:0", groups);
            List<RoleMember> members =
                    random.ints(30, 0, 100)
                            .mapToObj(i ->
                                    new RoleMember(
                                            "" + i,
                                            (i % 9 == 0
                                                    ? "User:" + i % 2
                                                    : "Group:" + random.nextInt(100))))
                            .toList();
            Set<String> own = new HashSet<>(groups);
            own.add(user.principal());
            members.stream()
                    .filter(each -> own.contains(each.member()))
                    .map(each -> "Role:" + each.role())
                    .toList()
                    .forEach(own::add);
            List<Acl> acls = Stream.generate(() -> acl(random)).limit(1500).toList();
            AclRules rules = new AclRules(acls, members);
            AclRules reference =
                    new AclRules(
                            acls.stream()
                                    .filter(acl -> own.contains(acl.principal()))
                                    .map(acl ->
                                            new Acl(
                                                    acl.resourceType(),
                                                    acl.name(),
                                                    acl.prefixed(),
                                                    user.principal(),
                                                    acl.host(),
                                                    acl.operation(),
                                                    acl.allow()))
                                    .toList(),
                            List.of());
            AclRules.Asker requester = rules.asker(user, Optional.empty());
            AclRules.Asker alone =
                    reference.asker(UserGroups.of(user.principal()), Optional.empty());

            assertThat(rules.allowOnSomeTopic(requester, Operation.WRITE))
                    .isEqualTo(reference.allowOnSomeTopic(alone, Operation.WRITE));
            for (int check = 0; check < 300; check++) {
                String name = "t" + random.nextInt(60);
                Operation operation = OPERATIONS.get(random.nextInt(3));
                boolean allowed = reference.allow(alone, operation, ResourceType.TOPIC, name);
                seen.add(allowed);
                assertThat(rules.allow(requester, operation, ResourceType.TOPIC, name))
                        .as("round %d: %s %s", round, operation, name)
                        .isEqualTo(allowed);
                assertThat(rules.allowByName(requester, operation, ResourceType.TOPIC, name))
                        .isEqualTo(
                                reference.allowByName(alone, operation, ResourceType.TOPIC, name));
                assertThat(
                                rules.deciding(requester, operation, ResourceType.TOPIC, name)
                                        .filter(Acl::allow)
                                        .isPresent())
                        .isEqualTo(allowed);
            }
        }
        assertThat(seen).hasSize(2);
    }

    private static Acl acl(Random random) {
        return new Acl(
                ResourceType.TOPIC,
                "t" + random.nextInt(50),
                random.nextInt(10) == 0,
                List.of("User:", "Group:", "Role:").get(random.nextInt(3)) + random.nextInt(100),
                Acl.ANY,
                OPERATIONS.get(random.nextInt(4)),
                random.nextInt(6) > 0);
    }

    @Test
    void aMemberAlsoMatchesInTheSpellingOfItsCertificate() {
        AclRules rules =
                new AclRules(
                        List.of(), List.of(new RoleMember("billing", "User:CN=billing, O=shop")));

        assertThat(rules.rolesOf(UserGroups.of("User:CN=billing,O=shop")))
                .containsExactly("Role:billing");
    }

    @ParameterizedTest
    @CsvSource({
        "billing, Role:other, do not nest",
        "billing, User:*, not one user or group",
        "billing, ann, not one user or group",
        "Role:billing, User:ann, not a role name",
        "'', User:ann, 1 to 255 characters"
    })
    void aRoleHasOnlyUsersAndGroupsAsMembers(String role, String member, String message) {
        assertThatThrownBy(() -> new RoleMember(role, member)).hasMessageContaining(message);
    }
}
