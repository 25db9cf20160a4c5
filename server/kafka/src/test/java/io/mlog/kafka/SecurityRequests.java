package io.mlog.kafka;

import java.nio.charset.StandardCharsets;
import java.util.List;
import org.apache.kafka.common.message.AlterClientQuotasRequestData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.OpData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData.ScramCredentialUpsertion;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateAclsRequestData.AclCreation;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.message.DeleteAclsRequestData.DeleteAclsFilter;
import org.apache.kafka.common.message.DescribeAclsRequestData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/** Requests about who a client is and what it may do. */
final class SecurityRequests {
    private static final byte ANY = 1;
    private static final byte TOPIC = 2;
    private static final byte READ = 3;
    private static final byte ALLOW = 3;
    private static final byte LITERAL = 3;

    private SecurityRequests() {}

    static ApiMessage sample(ApiKeys key) {
        return switch (key) {
            case DESCRIBE_ACLS ->
                    new DescribeAclsRequestData()
                            .setResourceTypeFilter(ANY)
                            .setPatternTypeFilter(ANY)
                            .setOperation(ANY)
                            .setPermissionType(ANY);
            case CREATE_ACLS ->
                    new CreateAclsRequestData()
                            .setCreations(List.of(allow("User:ann"), allow("User:ben")));
            case DELETE_ACLS -> new DeleteAclsRequestData().setFilters(List.of(all(), all()));
            case ALTER_CLIENT_QUOTAS ->
                    new AlterClientQuotasRequestData()
                            .setEntries(
                                    List.of(
                                            new AlterClientQuotasRequestData.EntryData()
                                                    .setEntity(
                                                            List.of(
                                                                    new AlterClientQuotasRequestData
                                                                                    .EntityData()
                                                                            .setEntityType("user")
                                                                            .setEntityName("ann")))
                                                    .setOps(
                                                            List.of(
                                                                    new OpData()
                                                                            .setKey(
                                                                                    "producer_byte_rate")
                                                                            .setValue(1000)))));
            case ALTER_USER_SCRAM_CREDENTIALS ->
                    new AlterUserScramCredentialsRequestData()
                            .setUpsertions(
                                    List.of(
                                            new ScramCredentialUpsertion()
                                                    .setName("ben")
                                                    .setMechanism((byte) 1)
                                                    .setIterations(4096)
                                                    .setSalt(new byte[8])
                                                    .setSaltedPassword(new byte[32])));
            case SASL_HANDSHAKE -> new SaslHandshakeRequestData().setMechanism("PLAIN");
            default ->
                    new SaslAuthenticateRequestData()
                            .setAuthBytes("\0ann\0secret".getBytes(StandardCharsets.UTF_8));
        };
    }

    private static AclCreation allow(String principal) {
        return new AclCreation()
                .setResourceType(TOPIC)
                .setResourceName("orders")
                .setResourcePatternType(LITERAL)
                .setPrincipal(principal)
                .setHost("*")
                .setOperation(READ)
                .setPermissionType(ALLOW);
    }

    private static DeleteAclsFilter all() {
        return new DeleteAclsFilter()
                .setResourceTypeFilter(ANY)
                .setPatternTypeFilter(ANY)
                .setOperation(ANY)
                .setPermissionType(ANY);
    }
}
