package io.mlog.cli.records;

import io.mlog.cli.schema.NumberOrLatestWord;
import io.mlog.client.AdminClient;
import io.mlog.console.registry.NumberOrLatest;
import io.mlog.console.registry.ValueEncoder;
import io.mlog.protocol.NewRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import picocli.CommandLine.Option;

/** The options that choose the schemas with which produced keys and values are encoded. */
final class RecordSchemaOptions {
    @Option(
            names = "--schema",
            paramLabel = "latest|ID",
            converter = NumberOrLatestWord.class,
            description =
                    "Read each value as JSON, and encode it with the latest schema of the subject"
                            + " TOPIC-value, or with the schema that has this ID."
                            + " Tombstones are not encoded. Blank lines are skipped.")
    private Optional<NumberOrLatest> schema = Optional.empty();

    @Option(
            names = "--message",
            paramLabel = "NAME",
            description =
                    "With --schema, the Protobuf message to encode (default: the first in the schema).")
    private Optional<String> message = Optional.empty();

    @Option(
            names = "--key-schema",
            paramLabel = "latest|ID",
            converter = NumberOrLatestWord.class,
            description =
                    "Like --schema, for keys and the subject TOPIC-key. A key that is a string needs JSON's double quotes.")
    private Optional<NumberOrLatest> keySchema = Optional.empty();

    @Option(
            names = "--key-message",
            paramLabel = "NAME",
            description = "Like --message, for --key-schema.")
    private Optional<String> keyMessage = Optional.empty();

    boolean encodesKeys() {
        return keySchema.isPresent();
    }

    boolean encodesValues() {
        return schema.isPresent();
    }

    /** What is wrong with the options; empty when nothing is. */
    Optional<String> fault(RecordOptions records) {
        if (message.isPresent() && schema.isEmpty()) {
            return Optional.of(
                    "--message names a Protobuf message, and requires --schema; records are read from standard input");
        }
        if (keyMessage.isPresent() && keySchema.isEmpty()) {
            return Optional.of("--key-message requires --key-schema");
        }
        if (keySchema.isPresent() && !records.hasKeys()) {
            return Optional.of("--key-schema requires --key, --key-separator or --input json");
        }
        return Optional.empty();
    }

    /** Looks up the schemas. The encoder stops at the first record with an invalid key or value. */
    Function<List<NewRecord>, ValueEncoder.Result> encoder(AdminClient admin, String topic) {
        List<ValueEncoder> encoders = new ArrayList<>();
        keySchema.ifPresent(
                chosen -> encoders.add(ValueEncoder.ofKeys(admin, topic, chosen, keyMessage)));
        schema.ifPresent(
                chosen -> encoders.add(new ValueEncoder(admin.schemas(), topic, chosen, message)));
        return records -> {
            ValueEncoder.Result result = new ValueEncoder.Result(records, Optional.empty());
            for (ValueEncoder encoder : encoders) {
                ValueEncoder.Result next = encoder.encode(result.records());
                result =
                        new ValueEncoder.Result(next.records(), next.problem().or(result::problem));
            }
            return result;
        };
    }
}
