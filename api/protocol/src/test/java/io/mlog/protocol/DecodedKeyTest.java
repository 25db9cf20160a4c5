package io.mlog.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DecodedKeyTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {"stored | true", "ann | true", "\"ann\" | true", "an | false"})
    void aKeyMatchesAsStoredAsJsonAndWithoutQuotes(String wanted, boolean matches) {
        FetchedRecord record = new FetchedRecord(0, 0, Bytes.utf8("stored"), null, List.of());
        DecodedRecord.Part key =
                new DecodedRecord.Part(OptionalInt.of(1), Optional.of("\"ann\""), Optional.empty());
        RecordFilter filter = RecordFilter.ofKey(Bytes.utf8(wanted)).decoding();

        assertThat(
                        filter.matcher()
                                .test(
                                        filter.compared(
                                                record,
                                                new DecodedRecord(
                                                        Optional.of(key), Optional.empty()))))
                .isEqualTo(matches);
    }
}
