package io.mlog.broker.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.services.cluster.Health;
import io.mlog.services.cluster.Health.Kind;
import io.mlog.services.cluster.Health.Problem;
import io.mlog.services.http.Http.Response;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReadyPageTest {
    private static final List<Problem> FULL =
            List.of(
                    new Problem(Kind.DISK_FULL, "the disk is full"),
                    new Problem(Kind.OFFLINE_REPLICAS, "orders-0 cannot be used"));

    private static String text(Response answer) {
        return answer.status() + " " + UTF_8.decode(answer.body());
    }

    @Test
    void aBrokerThatIsWellSaysOneWord() {
        assertThat(text(ReadyPage.of(Health.WELL))).isEqualTo("200 ready\n");
    }

    @Test
    void aBrokerThatCanDoAnythingIsReadyAndSaysWhatIsWrong() {
        assertThat(text(ReadyPage.of(new Health(true, FULL))))
                .isEqualTo("200 ready\nthe disk is full\norders-0 cannot be used\n");
    }

    @Test
    void aBrokerThatCanDoNothingIsNot() {
        assertThat(text(ReadyPage.of(new Health(false, FULL))))
                .startsWith(
                        "503 not ready: this broker cannot serve reads or writes\nthe disk is full");
    }
}
