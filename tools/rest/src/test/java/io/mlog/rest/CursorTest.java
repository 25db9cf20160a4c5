package io.mlog.rest;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.model.TopicId;
import java.util.OptionalInt;
import java.util.Random;
import org.junit.jupiter.api.Test;

class CursorTest {
    private final Random random = new Random(34);

    @Test
    void aCursorSurvivesItsTextAndATruncatedOneIsRejected() {
        for (int run = 0; run < 100; run++) {
            boolean whole = random.nextBoolean();
            Cursor cursor =
                    new Cursor(
                            new TopicId(random.nextLong(), random.nextLong()),
                            whole ? OptionalInt.empty() : OptionalInt.of(random.nextInt(100_000)),
                            whole ? 1 + random.nextInt(Cursor.MAX_PARTITIONS) : 1);
            for (int i = 0; i < cursor.size(); i++) {
                cursor.moveTo(i, random.nextLong() >>> (1 + random.nextInt(63)));
            }
            cursor.nextTurn();
            String text = cursor.text();

            assertThat(Cursor.parse(text).orElseThrow())
                    .usingRecursiveComparison()
                    .isEqualTo(cursor);
            assertThat(Cursor.parse(text.substring(0, random.nextInt(text.length())))).isEmpty();
            assertThat(Cursor.parse(text + "AA")).isEmpty();
        }
    }

    @Test
    void theLargestCursorFitsIntoARequestLine() {
        Cursor cursor = new Cursor(new TopicId(1, 2), OptionalInt.empty(), Cursor.MAX_PARTITIONS);
        for (int i = 0; i < cursor.size(); i++) {
            cursor.moveTo(i, Long.MAX_VALUE);
        }

        assertThat(cursor.text()).hasSizeLessThan(3200);
    }
}
