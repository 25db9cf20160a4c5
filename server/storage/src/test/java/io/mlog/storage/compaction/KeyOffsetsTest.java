package io.mlog.storage.compaction;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class KeyOffsetsTest {
    private static ByteBuffer key(String text) {
        return ByteBuffer.wrap(text.getBytes(UTF_8));
    }

    @Test
    void knowsTheLastOffsetOfEachKeyAsAMapDoes() {
        KeyOffsets offsets = new KeyOffsets(24 * 6000);
        offsets.reset(4000);
        Map<String, Long> model = new HashMap<>();
        SplittableRandom random = new SplittableRandom(1);
        for (long offset = 0; offset < 20_000; offset++) {
            String key = "key" + random.nextInt(4000);
            assertThat(offsets.select(key(key)).put(offset)).isTrue();
            model.put(key, offset);
        }
        assertThat(offsets.size()).isEqualTo(model.size());
        for (int i = 0; i < 5000; i++) {
            assertThat(offsets.select(key("key" + i)).get())
                    .isEqualTo(model.getOrDefault("key" + i, -1L));
        }
    }

    @Test
    void refusesNewKeysWhenItIsFullAndGoesOnTakingKnownOnes() {
        KeyOffsets offsets = new KeyOffsets(24 * 100);
        offsets.reset(1_000_000);
        int keys = 0;
        while (offsets.select(key("key" + keys)).put(keys)) {
            keys++;
        }
        assertThat(keys).isEqualTo(80);
        assertThat(offsets.select(key("key7")).put(1000)).isTrue();
        assertThat(offsets.select(key("key7")).get()).isEqualTo(1000);
        assertThat(offsets.select(key("key80")).get()).isEqualTo(-1);
        offsets.reset(10);
        assertThat(offsets.select(key("key7")).get()).isEqualTo(-1);
        assertThat(offsets.select(key("key80")).put(1)).isTrue();
    }

    @Test
    void takesAtLeastOneKeyHoweverLittleMemoryThereIs() {
        KeyOffsets offsets = new KeyOffsets(1);
        offsets.reset(1_000);
        assertThat(offsets.select(key("a")).put(5)).isTrue();
        assertThat(offsets.select(key("b")).put(6)).isFalse();
        assertThat(offsets.select(key("a")).get()).isEqualTo(5);
    }
}
