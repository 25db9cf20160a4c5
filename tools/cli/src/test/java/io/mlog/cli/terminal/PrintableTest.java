package io.mlog.cli.terminal;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import org.junit.jupiter.api.Test;

final class PrintableTest {
    private static final String NAME = "grün\u001b[2J\nx";

    @Test
    void aNameKeepsItsRowAndDoesNotSteerTheTerminal() {
        Table table = new Table("ID");
        table.row(NAME);

        assertThat(table.text().lines()).containsExactly("ID", "grün\\u001b[2J\\u000ax");
    }

    @Test
    void aNameInARefusalDoesNotEither() {
        assertThat(Failure.describe(new MlogException(ErrorCode.INVALID_TXN_STATE, NAME)))
                .isEqualTo("grün\\u001b[2J; x");
    }
}
