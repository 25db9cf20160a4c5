package io.mlog.services.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RequestUriTest {
    @Test
    void aPlusIsASpaceOnlyInTheQueryAndAnEncodedSlashStaysInItsSegment() {
        RequestUri uri = new RequestUri("/subjects/a+b%2F%C3%A4/?name=a+b%2B&name=second&&empty");

        assertThat(uri.segments()).map(RequestUri.Part::text).containsExactly("subjects", "a+b/ä");
        assertThat(uri.match("/subjects/{subject}")).isPresent();
        assertThat(uri.parameter("name")).contains("a b+");
        assertThat(uri.parameter("empty")).isEmpty();
        assertThat(uri.parameters()).containsOnlyKeys("name", "empty");
    }

    @Test
    void aValueCanBeBinary() {
        assertThat(new RequestUri.Part("%00%FFa").bytes()).containsExactly(0, -1, 'a');
    }

    @ParameterizedTest
    @ValueSource(strings = {"/%", "/%4", "/%zz", "/?a=%+1"})
    void anInvalidEscapeIsRejected(String uri) {
        assertThatThrownBy(() -> new RequestUri(uri)).hasMessageContaining("%25");
    }
}
