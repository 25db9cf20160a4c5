package io.mlog.systemtests.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.systemtests.clients.SchemaExample.Format;
import io.mlog.systemtests.clients.SerializerCalls.Serialized;
import io.mlog.systemtests.clients.SerializerProcess.ClientException;
import io.mlog.test.MlogBroker;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Every client of the schema registry with TLS, Basic authentication and ACLs. The broker is that
 * of mlog-test, so this also shows that real clients accept its settings.
 */
@Timeout(300)
class SecureSerializersTest {
    private static final SchemaExample ORDERS = SchemaExample.orders(Format.AVRO);
    private static MlogBroker broker;

    @BeforeAll
    static void start() {
        broker =
                MlogBroker.with()
                        .tls()
                        .user("writer", "secret")
                        .user("reader", "secret")
                        .user("stranger", "secret")
                        .acl("allow writer write topic orders-*")
                        .acl("allow reader read topic orders-*")
                        .start();
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    @ParameterizedTest
    @EnumSource
    void aClientDoesWhatTheAclsOfTheTopicAllow(Serializer serializer) throws Exception {
        String topic = "orders-" + serializer;
        try (SerializerProcess process = new SerializerProcess(serializer)) {
            List<Serialized> records = as("writer", process, topic).serialize(ORDERS, false);
            assertThat(as("reader", process, topic).deserialize(ORDERS, records))
                    .isEqualTo(SerializerProcess.JSON.readTree(ORDERS.values()));

            assertThatThrownBy(
                            () -> as("reader", process, topic).serialize(ORDERS.withField(), false))
                    .isInstanceOf(ClientException.class)
                    .hasMessageContaining("403");
            assertThatThrownBy(() -> as("stranger", process, topic).deserialize(ORDERS, records))
                    .isInstanceOf(ClientException.class)
                    .hasMessageContaining("403");
            Map<String, Object> wrong = broker.schemaRegistrySettings("writer");
            wrong.put("basic.auth.user.info", "writer:wrong");
            assertThatThrownBy(() ->
                            new SerializerCalls(process, wrong, topic).serialize(ORDERS, false))
                    .isInstanceOf(ClientException.class)
                    .hasMessageContaining("401");
        }
    }

    private static SerializerCalls as(String user, SerializerProcess process, String topic) {
        return new SerializerCalls(process, broker.schemaRegistrySettings(user), topic);
    }
}
