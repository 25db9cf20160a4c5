package io.mlog.systemtests.harness;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PortsTest {
    @Test
    void separateCallsGetDifferentPortsThoughNobodyListensYet() throws IOException {
        List<Integer> ports = new ArrayList<>();
        for (int broker = 0; broker < 200; broker++) {
            ports.addAll(Ports.free(3));
        }

        assertThat(ports).hasSize(600).doesNotHaveDuplicates();
    }
}
