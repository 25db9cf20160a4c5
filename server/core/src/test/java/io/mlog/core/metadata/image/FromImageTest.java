package io.mlog.core.metadata.image;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class FromImageTest {
    @Test
    void aValueIsComputedOnceForEachImage() {
        AtomicInteger passes = new AtomicInteger();
        FromImage<Integer> value = new FromImage<>(_ -> passes.incrementAndGet());
        MetadataImage first = MetadataImage.EMPTY;
        MetadataImage next = first.stepped(1);

        assertThat(Stream.of(first, first, next, next).map(value::of)).containsExactly(1, 1, 2, 2);
    }
}
