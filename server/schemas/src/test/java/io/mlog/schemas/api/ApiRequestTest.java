package io.mlog.schemas.api;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.schemas.state.RegistryException;
import org.junit.jupiter.api.Test;

final class ApiRequestTest {
    @Test
    void aNumberWithAHugeExponentIsABadRequest() {
        assertThatThrownBy(new ApiRequest("/config", "{\"a\":1e99999999999}")::body)
                .isInstanceOf(RegistryException.class)
                .hasMessageContaining("exponent");
    }
}
