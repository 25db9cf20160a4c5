package io.mlog.benchmarks.brokers;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/**
 * mlog with 10,000 ACLs, half of them prefixes, all for the very principal that brings the load.
 */
public record UnderAcls(String name, Candidate.Mlog open) implements Candidate {
    private static final int RULES = 10_000;
    private static final String KEY = UUID.randomUUID().toString();

    @Override
    public List<String> prepare(Node node, List<Node> all) {
        List<String> command = new ArrayList<>(open.prepare(node, all));
        command.addAll(
                List.of(
                        "--login=optional",
                        "--acls=on",
                        "--super-users=User:admin",
                        "--cluster-key=" + KEY));
        return command;
    }

    @Override
    public void started(Cluster cluster) throws InterruptedException {
        List<AclBinding> rules =
                new ArrayList<>(
                        List.of(
                                allowAll(ResourceType.TOPIC, "*", PatternType.LITERAL),
                                allowAll(ResourceType.GROUP, "*", PatternType.LITERAL),
                                allowAll(ResourceType.TRANSACTIONAL_ID, "*", PatternType.LITERAL)));
        for (int i = rules.size(); i < RULES; i++) {
            rules.add(
                    allowAll(
                            ResourceType.TOPIC,
                            Integer.toString(i, Character.MAX_RADIX),
                            i % 2 == 0 ? PatternType.LITERAL : PatternType.PREFIXED));
        }
        try (Admin node =
                Admin.create(
                        Map.<String, Object>of(
                                "bootstrap.servers",
                                cluster.addresses(),
                                "security.protocol",
                                "SASL_PLAINTEXT",
                                "sasl.mechanism",
                                "SCRAM-SHA-256",
                                "sasl.jaas.config",
                                "org.apache.kafka.common.security.scram.ScramLoginModule required username=\"mlog-node\" password=\"%s\";"
                                        .formatted(KEY)))) {
            cluster.await(
                    "the ACLs are there",
                    () -> {
                        node.createAcls(rules).all().get();
                        return true;
                    });
        }
    }

    @Override
    public int metadataLeader(Admin admin, Node asked) throws IOException {
        return open.metadataLeader(admin, asked);
    }

    private static AclBinding allowAll(ResourceType type, String name, PatternType pattern) {
        return new AclBinding(
                new ResourcePattern(type, name, pattern),
                new AccessControlEntry(
                        "User:ANONYMOUS", "*", AclOperation.ALL, AclPermissionType.ALLOW));
    }
}
