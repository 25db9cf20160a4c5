package io.mlog.systemtests.clients;

import io.mlog.systemtests.clients.SchemaExample.Format;
import io.mlog.systemtests.harness.Launch;
import java.io.IOException;
import java.util.List;

/** The clients of the schema registry, and what each of them supports. */
enum Serializer {
    PYTHON(Client.PYTHON_SERIALIZERS),
    JAVASCRIPT(Client.NODE_SERIALIZERS),
    KAFKAJS(Client.KAFKAJS_REGISTRY),
    FLINK(Client.FLINK);

    private final Client client;

    Serializer(Client client) {
        this.client = client;
    }

    Client client() {
        return client;
    }

    /** The kafkajs client omits the message indexes of Protobuf, so no other client reads it. */
    List<Format> formats() {
        return switch (this) {
            case PYTHON, JAVASCRIPT -> List.of(Format.values());
            case KAFKAJS -> List.of(Format.AVRO, Format.JSON);
            case FLINK -> List.of(Format.AVRO);
        };
    }

    boolean hasIdsInHeaders() {
        return this == PYTHON || this == JAVASCRIPT;
    }

    /** Flink reads records whose schema has references, but registers none. */
    boolean registersReferences() {
        return this != FLINK;
    }

    Launch launch() throws IOException {
        return switch (this) {
            case PYTHON -> PythonSerializers.script();
            case JAVASCRIPT -> NodeModules.node("serializers.cjs", "confluent");
            case KAFKAJS -> NodeModules.node("serializers.cjs", "kafkajs");
            case FLINK -> FlinkFormat.program();
        };
    }
}
