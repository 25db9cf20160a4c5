package io.mlog.schemas;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.services.schemas.RegistryApi;
import org.junit.jupiter.api.Test;

final class RegistryTurnsTest extends RegistryFixture {
    @Test
    void aReadOvertakesALongCompatibilityCheckThatStillReachesTheOldestVersion() {
        register("orders-value", V1);
        setLevel("orders-value", "NONE");
        for (int i = 0; i < 20; i++) {
            register(
                    "orders-value",
                    WITH_EMAIL.replace(json("'fields'"), json("'doc':'" + i + "','fields'")));
        }
        setLevel("orders-value", "BACKWARD_TRANSITIVE");
        cluster.msPerClockReading = 10;

        var check =
                cluster.registry(broker)
                        .call(
                                new RegistryApi.Request(
                                        "POST",
                                        "/compatibility/subjects/orders-value/versions?verbose=true",
                                        body(WITH_EMAIL),
                                        caller,
                                        "127.0.0.1"),
                                false);
        assertGives("GET /subjects", "['orders-value']");

        assertThat(check).isNotDone();
        assertThat(cluster.await(check).body()).contains("cannot read records of version 1:");
    }
}
