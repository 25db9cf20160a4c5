package io.mlog.schemas.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.protocol.Bytes;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class HighestIdsTest {
    private final HighestIds ids = new HighestIds();

    private void register(String subject, int id) {
        ids.note(
                LogKey.of(Subject.parse(subject), 1).bytes(),
                Bytes.utf8("{\"id\":" + id + ",\"schema\":\"\\\"int\\\"\"}"));
    }

    private RegistryState restored() {
        RegistryState state = new RegistryState();
        ids.raised().forEach(record -> LogRecords.apply(0, record.key(), record.value(), state));
        return state;
    }

    @Test
    void everyContextContinuesFarAboveItsHighestIdAndTheDefaultOneAlways() {
        register(":.staging:a", 7);
        register(":.staging:b", 3);
        ids.note(Bytes.utf8("not JSON"), null);

        assertThat(restored().highestId(".staging")).isEqualTo(1_000_007);
        assertThat(restored().highestId(Subject.DEFAULT_CONTEXT)).isEqualTo(1_000_000);
    }

    @Test
    void contextsWithoutAMarkOfTheirOwnContinueFarAboveToo() {
        IntStream.rangeClosed(1, 3000).forEach(i -> register(":.c" + i + ":a", i));

        RegistryState state = restored();

        assertThat(state.markedContexts()).hasSizeLessThan(2500);
        assertThat(IntStream.rangeClosed(1, 3000))
                .allMatch(i -> state.highestId(".c" + i) >= 1_000_000 + i);
    }

    @Test
    void anImportedIdNearTheLimitLeavesRoomForNewSchemas() {
        register("a", Integer.MAX_VALUE - 100);

        assertThat(restored().highestId(Subject.DEFAULT_CONTEXT)).isEqualTo(Integer.MAX_VALUE - 50);
    }
}
