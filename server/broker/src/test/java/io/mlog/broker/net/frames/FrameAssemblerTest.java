package io.mlog.broker.net.frames;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.broker.net.Leaks;
import io.mlog.broker.net.Peer;
import io.mlog.services.memory.BufferMemory;
import io.mlog.services.memory.MemoryBudget;
import io.mlog.services.memory.MemoryKind;
import io.mlog.storage.remote.Claim;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@ExtendWith(Leaks.class)
class FrameAssemblerTest {
    private static final int MAX_FRAME = 90 << 20;

    private final MemoryBudget memory =
            new MemoryBudget(150 << 20, BufferMemory.MIN_BYTES, Runnable::run);
    private final FrameBudget budget =
            FrameBudget.forRequests(memory.buffers(), MAX_FRAME, () -> 0);
    private final FrameAssembler frames =
            new FrameAssembler(ByteBufAllocator.DEFAULT, budget, MAX_FRAME, false, () -> {});

    @AfterEach
    void nothingIsHeldAfterClose() {
        frames.close();
        assertThat(budget.heldBytes()).isZero();
    }

    private static ByteBuf buffer(byte[] bytes, int from, int to) {
        return ByteBufAllocator.DEFAULT.directBuffer(to - from).writeBytes(bytes, from, to - from);
    }

    private static byte[] copy(ByteBuffer frame) {
        byte[] bytes = new byte[frame.remaining()];
        frame.get(bytes);
        return bytes;
    }

    /** Feeds as a socket does: into the assembler's own target when it offers one. */
    private List<byte[]> feedInPieces(byte[] stream, Random random, int maxPiece) throws Exception {
        List<byte[]> found = new ArrayList<>();
        int at = 0;
        while (at < stream.length) {
            int piece = Math.min(stream.length - at, 1 + random.nextInt(maxPiece));
            ByteBuf target = frames.target();
            if (target == null) {
                frames.feed(buffer(stream, at, at + piece));
            } else {
                piece = Math.min(piece, target.writableBytes());
                frames.feed(target.retain().writeBytes(stream, at, piece));
            }
            at += piece;
            for (ByteBuffer frame = frames.next(); frame != null; frame = frames.next()) {
                assertThat(frame.isDirect()).isTrue();
                assertThat(frame.isReadOnly()).isFalse();
                found.add(copy(frame));
            }
        }
        return found;
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 7, 100, 5_000, 70_000})
    void framesComeOutAsTheyWentInHoweverTheyAreCut(int maxPiece) throws Exception {
        Random random = new Random(20261124 + maxPiece);
        int most = maxPiece < 100 ? 2_000 : 60_000;
        List<byte[]> sent = new ArrayList<>();
        ByteBuf stream = ByteBufAllocator.DEFAULT.heapBuffer();
        for (int i = 0; i < 60; i++) {
            byte[] payload = new byte[1 + random.nextInt(i % 10 == 0 ? most : 300)];
            random.nextBytes(payload);
            sent.add(payload);
            stream.writeBytes(Peer.framed(payload));
        }
        byte[] all = new byte[stream.readableBytes()];
        stream.readBytes(all);
        stream.release();

        List<byte[]> found = feedInPieces(all, random, maxPiece);

        assertThat(found).containsExactlyElementsOf(sent);
        assertThat(frames.isInsideFrame()).isFalse();
        assertThat(budget.heldBytes()).isZero();
    }

    @Test
    void announcingALongFrameCostsOnlyWhatHasArrived() throws Exception {
        byte[] start = new byte[1_004];
        ByteBuffer.wrap(start).putInt(MAX_FRAME);

        frames.feed(buffer(start, 0, start.length));

        assertThat(frames.next()).isNull();
        assertThat(frames.isInsideFrame()).isTrue();
        assertThat(budget.heldBytes()).isLessThanOrEqualTo(1_000L * FrameAssembler.GROWTH);
    }

    @Test
    void aHalfLengthHoldsNoBuffer() throws Exception {
        ByteBuf half = buffer(new byte[] {0, 0}, 0, 2);

        frames.feed(half);

        assertThat(frames.next()).isNull();
        assertThat(half.refCnt()).isZero();
        assertThat(frames.isInsideFrame()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, -1, Integer.MIN_VALUE, Integer.MAX_VALUE, MAX_FRAME + 1})
    void aLengthOutOfRangeIsRefusedBeforeAnythingIsAllocated(int length) {
        frames.feed(buffer(ByteBuffer.allocate(4).putInt(length).array(), 0, 4));

        assertThatThrownBy(frames::next)
                .isInstanceOf(BadFrameException.class)
                .hasMessage(
                        "frame length "
                                + length
                                + " is not between 1 and max-frame-bytes "
                                + MAX_FRAME);
        assertThat(budget.heldBytes()).isZero();
    }

    @Test
    void framesBeyondTheBudgetWaitAndCompleteOneAfterTheOther() throws Exception {
        FrameBudget small = FrameBudget.forRequests(memory.buffers(), 10_000, () -> 0);
        AtomicInteger turns = new AtomicInteger();
        FrameAssembler first =
                new FrameAssembler(ByteBufAllocator.DEFAULT, small, 90_000, false, () -> {});
        FrameAssembler second =
                new FrameAssembler(
                        ByteBufAllocator.DEFAULT, small, 90_000, false, turns::incrementAndGet);
        byte[] frame = new byte[4 + 90_000];
        ByteBuffer.wrap(frame).putInt(90_000).put(frame.length - 1, (byte) 7);
        first.feed(buffer(frame, 0, 30_000));
        assertThat(first.next()).isNull();
        second.feed(buffer(frame, 0, 30_000));

        assertThat(second.next()).isNull();
        assertThat(first.waitsForMemory()).isFalse();
        assertThat(second.waitsForMemory()).isTrue();
        assertThat(small.heldBytes()).isEqualTo(90_000);

        first.close();
        assertThat(turns).hasValue(1);
        second.feed(buffer(frame, 30_000, frame.length));
        assertThat(copy(requireNonNull(second.next()))).hasSize(90_000).endsWith(7);
        second.close();
        assertThat(small.heldBytes()).isZero();
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 6, 7})
    void aFrameThatIsPutBackIsReturnedAgain(int firstPiece) throws Exception {
        byte[] frame = Peer.framed((byte) 1, (byte) 2, (byte) 3);
        frames.feed(buffer(frame, 0, firstPiece));
        if (firstPiece < frame.length) {
            assertThat(frames.next()).isNull();
            frames.feed(buffer(frame, firstPiece, frame.length));
        }
        frames.putBack(requireNonNull(frames.next()).remaining());

        assertThat(copy(requireNonNull(frames.next()))).containsExactly(1, 2, 3);
        assertThat(frames.next()).isNull();
    }

    @Test
    void aLargeFrameAndALargeResponseTakeTurnsWhileOrdinaryFramesPass() {
        int large = 50 << 20;
        FrameBudget small = FrameBudget.forRequests(memory.buffers(), 10_000, () -> 0);
        FrameBudget.Claim request = small.new Claim(() -> {});
        FrameBudget.Claim replica =
                FrameBudget.forResponses(memory.buffers(), 10_000).new Claim(() -> {});
        assertThat(memory.buffers().tryAddResponse(large)).isTrue();

        assertThat(request.grow(20_000, large)).isZero();
        assertThat(small.new Claim(() -> {}).grow(20_000, 1 << 20)).isEqualTo(1 << 20);
        assertThat(replica.grow(20_000, 9 << 20)).isEqualTo(9 << 20);
        replica.release();

        memory.add(MemoryKind.RESPONSE_BUFFERS, -large);
        assertThat(request.grow(20_000, large)).isEqualTo(large);
        assertThat(memory.buffers().tryAddResponse(large)).isFalse();
        assertThat(memory.buffers().tryAddResponse(1 << 20)).isTrue();
        assertThat(replica.grow(20_000, MAX_FRAME)).isZero();

        request.release();
        assertThat(replica.grow(20_000, MAX_FRAME))
                .as("a replica rejects no size")
                .isEqualTo(MAX_FRAME);
    }

    @Test
    void theUnfinishedFramesOfOneUserDoNotDelayAnotherUser() {
        FrameBudget shared = FrameBudget.forRequests(memory.buffers(), 10 << 20, () -> 0);
        int size = 1 << 20;
        for (int i = 0; i < 20; i++) {
            FrameBudget.Claim stalled = shared.new Claim(() -> {});
            stalled.sentBy("User:ann");
            assertThat(stalled.grow(size, size)).isEqualTo(i <= 10 ? size : 0);
        }

        FrameBudget.Claim other = shared.new Claim(() -> {});
        assertThat(other.grow(1, size)).isZero();
        other.sentBy("User:bob");
        for (int i = 0; i < 10; i++) {
            assertThat(other.grow(1, size)).isEqualTo(size);
            other.release();
        }
        assertThat(shared.heldBytes()).isEqualTo(11L * size);
    }

    @Test
    void aFrameThatCameWholeIsShownWhereItLies() throws Exception {
        byte[] frame = Peer.framed((byte) 1, (byte) 2);
        frames.feed(buffer(frame, 0, frame.length));

        assertThat(copy(requireNonNull(frames.next()))).containsExactly(1, 2);
        assertThat(budget.heldBytes()).isZero();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 1_000, 100_000, 1_000_000})
    void ofAFrameThatIsTooLongTheBeginningIsKeptAndTheNextOneFollows(int piece) throws Exception {
        FrameAssembler keeping =
                new FrameAssembler(ByteBufAllocator.DEFAULT, budget, 70_000, true, () -> {});
        byte[] payload = new byte[piece < 100 ? 70_001 : 300_000];
        new Random(piece).nextBytes(payload);
        ByteBuf stream = ByteBufAllocator.DEFAULT.heapBuffer();
        stream.writeBytes(Peer.framed(payload)).writeBytes(Peer.framed((byte) 7));
        List<byte[]> found = new ArrayList<>();
        List<Integer> lengths = new ArrayList<>();
        while (stream.isReadable()) {
            int most = Math.min(piece, stream.readableBytes());
            keeping.feed(ByteBufAllocator.DEFAULT.directBuffer(most).writeBytes(stream, most));
            for (ByteBuffer frame = keeping.next(); frame != null; frame = keeping.next()) {
                lengths.add(keeping.oversizedLength());
                found.add(copy(frame));
            }
            assertThat(budget.heldBytes()).isLessThanOrEqualTo(FrameAssembler.BEGINNING_BYTES);
        }
        stream.release();
        keeping.close();

        assertThat(lengths).containsExactly(payload.length, 0);
        assertThat(found.getFirst())
                .isEqualTo(java.util.Arrays.copyOf(payload, FrameAssembler.BEGINNING_BYTES));
        assertThat(found.getLast()).containsExactly(7);
    }
}
