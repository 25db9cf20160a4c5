package io.mlog.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonParser;
import java.io.IOException;
import org.junit.jupiter.api.Test;

final class JsonNamesTest {
    @Test
    void unknownNamesAreForgottenWhenThereAreMany() throws IOException {
        String first = read("unknown");
        for (int i = 0; i < 2000; i++) {
            read("name" + i);
        }
        assertThat(read("unknown")).isEqualTo(first).isNotSameAs(first);
    }

    @Test
    void aFieldIsFoundAfterANameThatIsTooLongToRemember() {
        assertThat(
                        new JsonPath("a")
                                .anyValue(
                                        Bytes.utf8("{\"" + "n".repeat(45_000) + "\":1,\"a\":2}"),
                                        parser -> parser.getIntValue() == 2))
                .isTrue();
    }

    private static String read(String name) throws IOException {
        try (JsonParser parser = Json.parser(Bytes.utf8("{\"" + name + "\":1}"), false)) {
            parser.nextToken();
            return parser.nextFieldName();
        }
    }
}
