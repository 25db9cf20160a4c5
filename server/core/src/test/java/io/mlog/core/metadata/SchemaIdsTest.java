package io.mlog.core.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.core.metadata.image.SchemaIds;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SchemaIdsTest {
    private final SchemaIds ids = new SchemaIds(0, Map.of(".", 7));

    @Test
    void idsNeverFall() {
        assertThat(ids.with(new SchemaIds(0, Map.of(".", 3)))).isEqualTo(ids);
    }

    @Test
    void aLossAlsoRaisesUnknownContexts() {
        assertThat(ids.afterLoss().highest(".")).isEqualTo(1_000_007);
        assertThat(ids.afterLoss().highest(".later")).isEqualTo(1_000_000);
        assertThat(new SchemaIds(Integer.MAX_VALUE, Map.of()).afterLoss().floor()).isPositive();
    }

    @Test
    void contextsBeyondTheLimitKeepTheirIdsInTheFloor() {
        SchemaIds all = ids;
        for (int i = 1; i <= 600; i++) {
            all = all.with(new SchemaIds(0, Map.of(".c" + i, i)));
        }

        assertThat(all.byContext()).hasSize(512);
        assertThat(all.highest(".c600")).isEqualTo(600);
        assertThat(all.highest(".c200")).isEqualTo(200);
        assertThat(all.highest(".c50")).isEqualTo(all.floor()).isBetween(50, 100);
    }
}
