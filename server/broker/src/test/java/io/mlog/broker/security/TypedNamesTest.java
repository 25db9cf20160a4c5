package io.mlog.broker.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.model.Acl;
import io.mlog.model.Operation;
import io.mlog.model.QuotaEntity;
import io.mlog.model.QuotaKey;
import io.mlog.model.ResourceType;
import io.mlog.model.RoleMember;
import io.mlog.model.ScramMechanism;
import io.mlog.protocol.AlterAcls;
import io.mlog.protocol.AlterQuota;
import io.mlog.protocol.AlterResources;
import io.mlog.protocol.AlterRoles;
import io.mlog.protocol.AlterUser;
import io.mlog.protocol.RpcRequest;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Names that would never match, through the JSON RPC and Kafka's API. */
final class TypedNamesTest {
    @Test
    void onlyNamesThatCanMatchAreStored(@TempDir Path directory) throws Exception {
        try (var broker = new SecuredBroker(directory, "acls=on");
                Wire admin = broker.plain()) {
            admin.logIn("admin", SecuredBroker.password("admin"));
            Acl spaced = denial(ResourceType.TOPIC, "orders ", false, "User:ann");
            for (RpcRequest<?> request :
                    List.<RpcRequest<?>>of(
                            adding(spaced),
                            adding(denial(ResourceType.TOPIC, " orders", true, "User:ann")),
                            adding(denial(ResourceType.TOPIC, "ord\u200Bers", false, "User:ann")),
                            adding(denial(ResourceType.TOPIC, "orders*", false, "User:ann")),
                            adding(denial(ResourceType.TOPIC, "a,b", false, "User:ann")),
                            adding(denial(ResourceType.GROUP, "*", true, "User:ann")),
                            adding(denial(ResourceType.GROUP, "billing\r", false, "User:ann")),
                            adding(
                                    denial(
                                            ResourceType.TRANSACTIONAL_ID,
                                            "a\u00A0b",
                                            false,
                                            "User:ann")),
                            adding(denial(ResourceType.TOPIC, "orders", false, "User:ann ")),
                            adding(denial(ResourceType.TOPIC, "orders", false, "Role:ops ")),
                            new AlterResources.Request(
                                    List.of(
                                            AlterResources.Change.ofAcls(
                                                    List.of(spaced), List.of())),
                                    true),
                            new AlterUser.Request(
                                    "bob ",
                                    List.of(AlterUser.Salted.of(ScramMechanism.SHA_256, "secret"))),
                            member("ops ", "User:ann"),
                            member("ops", "User: ann"),
                            quota(Optional.of("ann "), Optional.empty()),
                            quota(Optional.of("*"), Optional.empty()),
                            quota(Optional.empty(), Optional.of("app ")))) {
                assertThat(admin.ask(request).toString())
                        .as("%s", request)
                        .contains("INVALID_REQUEST");
            }
            assertThatThrownBy(() -> broker.addUser("bob "))
                    .hasCauseInstanceOf(InvalidRequestException.class)
                    .hasMessageContaining("type it again: 'bob'");
            assertThatThrownBy(() -> broker.addAcls("ann", List.of("DENY READ TOPIC orders\t")))
                    .hasMessageContaining("type it again: 'orders'");

            for (Acl valid :
                    List.of(
                            denial(ResourceType.TOPIC, "google/type/date.proto", false, "User:ann"),
                            denial(ResourceType.TOPIC, "*", false, "User:ann"),
                            denial(ResourceType.GROUP, "team a, b", true, "User:ann"))) {
                assertThat(admin.ask(adding(valid))).isInstanceOf(AlterAcls.Response.class);
            }
            assertThat(admin.ask(new AlterAcls.Request(List.of(), List.of(spaced))))
                    .as("the removal of an entry that an earlier release has stored")
                    .isInstanceOf(AlterAcls.Response.class);
        }
    }

    private static Acl denial(ResourceType type, String name, boolean prefixed, String principal) {
        return new Acl(type, name, prefixed, principal, Acl.ANY, Operation.READ, false);
    }

    private static AlterAcls.Request adding(Acl acl) {
        return new AlterAcls.Request(List.of(acl), List.of());
    }

    private static AlterRoles.Request member(String role, String member) {
        return new AlterRoles.Request(
                List.of(new RoleMember(role, member)), List.of(), List.of(), List.of(), false);
    }

    private static AlterQuota.Request quota(Optional<String> user, Optional<String> clientId) {
        return new AlterQuota.Request(
                new QuotaEntity(user, clientId),
                Map.of(QuotaKey.PRODUCER_BYTE_RATE, 1.0),
                List.of());
    }
}
