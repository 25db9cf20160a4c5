package io.mlog.services.text;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** The messages are those of released brokers. Do not update them when a message changes. */
class ReleasedErrorsTest {
    @Test
    void theErrorsOfReleasedBrokersAreRecognized() {
        assertThat(
                        ReleasedErrors.isRegistryOff(
                                "the schema registry is off on this broker (schema-registry=off)"))
                .isTrue();
        assertThat(
                        ReleasedErrors.invalidRecord(
                                "1 of 3 records failed validation, so the batch is rejected; record 2: it has no key"))
                .contains(new ReleasedErrors.InvalidRecord(2, "it has no key"));
    }

    @Test
    void otherErrorsAreNotRecognized() {
        String other = "the schema registry has no schemas";

        assertThat(ReleasedErrors.isRegistryOff(other)).isFalse();
        assertThat(ReleasedErrors.invalidRecord(other)).isEmpty();
    }
}
