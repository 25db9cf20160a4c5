package io.mlog.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import java.util.HexFormat;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Jackson takes zero bytes at the start for UTF-32, and then fails with other exceptions. */
final class InvalidEncodingTest {
    @ParameterizedTest
    @ValueSource(strings = {"00007b00", "007b0000", "7b000000ffffffff", "7b00000022"})
    void aLineOrMessageWithZeroBytesIsAnInvalidRequest(String hex) {
        byte[] bytes = HexFormat.of().parseHex(hex);
        assertThatThrownBy(() -> RecordLine.read(Bytes.of(bytes)))
                .isInstanceOf(MlogException.class)
                .hasMessageContaining("UTF-8");
        try (Envelope envelope = Envelope.open(bytes, 0, bytes.length)) {
            assertThat(envelope.problem().map(MlogException::code))
                    .contains(ErrorCode.INVALID_REQUEST);
        }
    }
}
