package io.mlog.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RecordFilterTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    a.b=1   | {"x":{"b":1},"a":{"b":1}}   | true
                    a.b=1   | {"x":{"a":{"b":1}},"b":1}   | false
                    a.b=1   | {"a":[{"b":2},{"b":[3,1]}]} | true
                    a.b=1   | {"a.b":"1"}                 | true
                    a=1     | {"ab":1,"a":12}             | false
                    a=x=y   | {"a":"x\\u003dy"}           | true
                    a       | {"a":null}                  | true
                    a.b     | {"a":"b"}                   | false
                    a=1     | {"a":[2,                    | false
                    a=1     | a=1                         | false
                    """)
    void aFieldIsFoundByItsPath(String field, String value, boolean found) {
        assertThat(matches(Optional.empty(), Optional.of(field), value)).isEqualTo(found);
    }

    @Test
    void endlessNestingIsNoMatch() {
        assertThat(matches(Optional.empty(), Optional.of("a"), "[".repeat(100_000))).isFalse();
    }

    @Test
    void aTextIsFoundWhereStringFindsIt() {
        Random random = new Random(1);
        for (int i = 0; i < 5000; i++) {
            String wanted = letters(random, 1 + random.nextInt(7));
            String value = letters(random, random.nextInt(30));
            assertThat(matches(Optional.of(wanted), Optional.empty(), value))
                    .as("%s in %s", wanted, value)
                    .isEqualTo(
                            value.toLowerCase(Locale.ROOT)
                                    .contains(wanted.toLowerCase(Locale.ROOT)));
        }
    }

    @Test
    void anEmptyTextIsRefusedByName() {
        assertThatThrownBy(() -> matches(Optional.of(""), Optional.empty(), ""))
                .hasMessageContaining("'contains' has 0 characters");
    }

    private static String letters(Random random, int length) {
        return random.ints(length, 0, 3)
                .mapToObj(List.of("a", "A", "b")::get)
                .collect(Collectors.joining());
    }

    private static boolean matches(
            Optional<String> contains, Optional<String> field, String value) {
        return new RecordFilter(
                        Optional.empty(),
                        contains,
                        Optional.empty(),
                        field,
                        OptionalLong.empty(),
                        OptionalLong.empty())
                .matcher()
                .test(new FetchedRecord(0, 0, null, Bytes.utf8(value), List.of()));
    }
}
