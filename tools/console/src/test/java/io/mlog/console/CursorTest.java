package io.mlog.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.model.MlogException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CursorTest {
    @ParameterizedTest
    @ValueSource(strings = {";", "0:1:2:,3:4:5:-1;0:2:9:"})
    void aCursorIsWrittenAsItWasRead(String text) {
        assertThat(Cursor.parse(text).text()).isEqualTo(text);
    }

    @ParameterizedTest
    @ValueSource(strings = {"x", ";;", "0:1;", "0:2:1:;", "99999999999:0:1:;"})
    void whatIsNoCursorIsRefused(String text) {
        assertThatThrownBy(() -> Cursor.parse(text)).isInstanceOf(MlogException.class);
    }
}
