package io.mlog.core.metadata;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.metadata.codec.CommandCodec;
import io.mlog.core.metadata.codec.ImageCodec;
import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.command.MetadataCommand.RegisterBroker;
import io.mlog.core.metadata.image.BrokerImage;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.MetadataLevel;
import io.mlog.model.HostPort;
import java.nio.ByteBuffer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RegisteredFieldsTest {
    private static final HostPort ADDRESS = new HostPort("127.0.0.1", 1);
    private static final String VERSION = "1+level13.1a2b3c4";

    @ParameterizedTest
    @CsvSource({
        ".port9092.budget161061240, 9092, 161061240",
        ".port0.budget7, 0, 7",
        ".port9092, 9092, -1",
        "'', -1, -1"
    })
    void thePortAndTheBudgetLeaveTheVersionTextAtVersion13(String suffix, int port, long budget) {
        MetadataMachine machine = new MetadataMachine(MetadataImage.EMPTY);
        machine.apply(1, new MetadataCommand.CreateCluster("c", MetadataLevel.OLDEST));
        byte[] released =
                CommandCodec.encode(
                        new RegisterBroker(
                                "a", "d", 1, null, ADDRESS, ADDRESS, null, VERSION + suffix));
        MetadataCommand decoded = CommandCodec.decode(ByteBuffer.wrap(released));
        assertThat(CommandCodec.encode(decoded)).isEqualTo(released);
        machine.apply(2, decoded);

        assertThat(snapshot(machine, port, budget)).contains(VERSION + suffix);
        machine.apply(3, new MetadataCommand.RaiseLevel(MetadataLevel.BROKER_FIELDS));
        assertThat(snapshot(machine, port, budget)).doesNotContain(".port", ".budget");
    }

    /** Also checks what a reader of the snapshot gets. */
    private static String snapshot(MetadataMachine machine, int port, long budget) {
        byte[] bytes = ImageCodec.encode(machine.image());
        assertThat(ImageCodec.decode(ByteBuffer.wrap(bytes)).broker("a").orElseThrow())
                .extracting(BrokerImage::version, BrokerImage::gossipPort, BrokerImage::budgetBytes)
                .containsExactly(VERSION, port, budget);
        return new String(bytes, ISO_8859_1);
    }
}
