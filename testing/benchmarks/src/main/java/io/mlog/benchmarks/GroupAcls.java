package io.mlog.benchmarks;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mlog.benchmarks.brokers.Candidate;
import io.mlog.benchmarks.brokers.Cluster;
import io.mlog.benchmarks.brokers.WorkFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.security.interfaces.RSAPublicKey;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import javax.security.auth.callback.Callback;
import javax.security.auth.login.AppConfigurationEntry;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerTokenCallback;
import org.apache.kafka.common.security.oauthbearer.internals.secured.BasicOAuthBearerToken;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Measures a broker's CPU time for produce requests of one record: with one ACL for the user, and
 * with 10,000 ACLs for the 200 groups of the user's token. One broker serves both in turn, because
 * two JVMs differ by more than the ACLs cost.
 *
 * <p>Arguments: the number of rounds, the directory for the data, a built checkout.
 */
public final class GroupAcls {
    private static final int REQUESTS = 100_000;
    private static final int WARM_UP_ROUNDS = 3;
    private static final String TOPIC = "orders";
    private static final String ONE = "one ACL";
    private static final String MANY = "200 groups, 10,000 ACLs";

    private GroupAcls() {}

    /** Gives Kafka's client the token in its JAAS option. */
    public static final class GivenToken implements AuthenticateCallbackHandler {
        private String token = "";

        @Override
        public void configure(
                Map<String, ?> configs, String mechanism, List<AppConfigurationEntry> entries) {
            token = String.valueOf(entries.getFirst().getOptions().get("token"));
        }

        @Override
        public void handle(Callback[] callbacks) {
            if (callbacks[0] instanceof OAuthBearerTokenCallback wanted) {
                wanted.token(
                        new BasicOAuthBearerToken(
                                token, Set.of(), Long.MAX_VALUE / 2, "unused", null));
            }
        }

        @Override
        public void close() {}
    }

    /** Measures and prints the table. */
    public static void main(String[] arguments) throws Exception {
        Path directory = WorkFolder.in(Path.of(arguments[1])).fresh();
        KeyPair keys = KeyPairGenerator.getInstance("RSA").generateKeyPair();
        Path keySet =
                Files.writeString(
                        directory.resolve("keys.json"),
                        "{\"keys\":[{\"kty\":\"RSA\",\"e\":\"AQAB\",\"n\":\"%s\"}]}"
                                .formatted(
                                        encoded(
                                                ((RSAPublicKey) keys.getPublic())
                                                        .getModulus()
                                                        .toByteArray())));
        List<String> flags =
                List.of(
                        "--login=optional",
                        "--acls=on",
                        "--super-users=User:ANONYMOUS",
                        "--cluster-key=" + UUID.randomUUID(),
                        "--plain-without-tls=true",
                        "--oauth-keys=" + keySet,
                        "--oauth-issuer=benchmark",
                        "--oauth-audience=mlog",
                        "--oauth-groups-claim=groups");
        Table table = new Table(ONE);
        try (Cluster broker =
                new Cluster(
                        new Candidate.Mlog("mlog", Path.of(arguments[2]), "os", flags),
                        1,
                        directory)) {
            broker.createTopic(TOPIC, 1);
            for (int round = -WARM_UP_ROUNDS; round < Integer.parseInt(arguments[0]); round++) {
                for (String name : round % 2 == 0 ? List.of(ONE, MANY) : List.of(MANY, ONE)) {
                    broker.admin().deleteAcls(List.of(AclBindingFilter.ANY)).all().get();
                    broker.admin()
                            .createAcls(
                                    name.equals(ONE)
                                            ? List.of(acl("User:ann", TOPIC, PatternType.LITERAL))
                                            : groupAcls())
                            .all()
                            .get();
                    Measurement measured = produce(broker, token(keys, name.equals(ONE) ? 0 : 200));
                    if (round >= 0) {
                        table.add("100,000 produce requests", name, measured);
                    }
                }
            }
        }
        System.out.print(table);
    }

    /** Each group has 50 ACLs, and one of them matches the topic by a prefix. */
    private static List<AclBinding> groupAcls() {
        return IntStream.range(0, 10_000)
                .mapToObj(i ->
                        acl(
                                "Group:team-" + i % 200,
                                i < 200 ? TOPIC.substring(0, 1 + i % 5) : "other-" + i,
                                i < 5000 ? PatternType.PREFIXED : PatternType.LITERAL))
                .toList();
    }

    private static AclBinding acl(String principal, String topic, PatternType pattern) {
        return new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, topic, pattern),
                new AccessControlEntry(
                        principal, "*", AclOperation.WRITE, AclPermissionType.ALLOW));
    }

    private static Measurement produce(Cluster broker, String token) throws IOException {
        Map<String, Object> settings =
                Map.of(
                        "bootstrap.servers",
                        broker.addresses(),
                        "acks",
                        "1",
                        "batch.size",
                        0,
                        "linger.ms",
                        0,
                        "security.protocol",
                        "SASL_PLAINTEXT",
                        "sasl.mechanism",
                        "OAUTHBEARER",
                        "sasl.login.callback.handler.class",
                        GivenToken.class,
                        "sasl.jaas.config",
                        "%s required token=\"%s\";"
                                .formatted(OAuthBearerLoginModule.class.getName(), token));
        try (var producer =
                new KafkaProducer<>(
                        settings, new ByteArraySerializer(), new ByteArraySerializer())) {
            new InTurnProducer(REQUESTS / 5, 0).write(producer, TOPIC, 1, new byte[100]);
            double before = broker.cpuSeconds();
            double seconds =
                    new InTurnProducer(REQUESTS, 0).write(producer, TOPIC, 1, new byte[100]);
            return new Measurement(
                    broker.cpuSeconds() - before, REQUESTS / seconds, Double.NaN, Double.NaN);
        }
    }

    private static String token(KeyPair keys, int groups) throws GeneralSecurityException {
        String claims =
                "{\"iss\":\"benchmark\",\"aud\":\"mlog\",\"sub\":\"ann\",\"exp\":4000000000,\"groups\":%s}"
                        .formatted(
                                IntStream.range(0, groups)
                                        .mapToObj("\"team-%d\""::formatted)
                                        .toList());
        String signed =
                encoded("{\"alg\":\"RS256\"}".getBytes(UTF_8))
                        + "."
                        + encoded(claims.getBytes(UTF_8));
        Signature signature = Signature.getInstance("SHA256withRSA");
        signature.initSign(keys.getPrivate());
        signature.update(signed.getBytes(UTF_8));
        return signed + "." + encoded(signature.sign());
    }

    private static String encoded(byte[] bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }
}
