package io.mlog.broker.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class BodyBudgetTest {
    private final Semaphore roomForOne = new Semaphore(1);

    @Test
    void largeBodiesAreRefusedWhileOthersTakeTheRoomAndSmallOnesPass() {
        EmbeddedChannel first = connection();

        assertThat(admits(first, BodyBudget.MAX_BYTES)).isTrue();
        assertThat(admits(connection(), BodyBudget.MAX_BYTES)).isFalse();
        assertThat(admits(connection(), 100)).isTrue();
        first.close();
        assertThat(admits(connection(), BodyBudget.MAX_BYTES)).isTrue();
    }

    @Test
    void aBodyThatNeverEndsLosesItsRoom() {
        EmbeddedChannel silent = connection();
        assertThat(admits(silent, BodyBudget.MAX_BYTES)).isTrue();

        silent.advanceTimeBy(61, TimeUnit.SECONDS);
        silent.runPendingTasks();

        assertThat(silent.isOpen()).isFalse();
        assertThat(roomForOne.availablePermits()).isOne();
    }

    private EmbeddedChannel connection() {
        return new EmbeddedChannel(new BodyBudget(roomForOne));
    }

    private static boolean admits(EmbeddedChannel connection, int bodyBytes) {
        HttpRequest request =
                new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.POST, "/api/write");
        HttpUtil.setContentLength(request, bodyBytes);
        connection.writeInbound(request);
        return request.decoderResult().isSuccess();
    }
}
