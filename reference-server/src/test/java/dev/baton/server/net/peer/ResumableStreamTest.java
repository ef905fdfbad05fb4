package dev.baton.server.net.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.baton.wire.io.MalformedRecordException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.ByteArrayOutputStream;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ResumableStreamTest {
    /** One end of the stream, with the bytes that it has sent and that are still in flight. */
    private static final class End {
        final ResumableStream stream = new ResumableStream(1);
        final ByteArrayOutputStream sent = new ByteArrayOutputStream();
        final ByteArrayOutputStream received = new ByteArrayOutputStream();
        final ByteBuf socket = Unpooled.buffer();

        void send(Random random) {
            byte[] bytes = new byte[random.nextInt(60)];
            random.nextBytes(bytes);
            sent.writeBytes(bytes);
            socket.writeBytes(stream.send(bytes));
        }

        void receive(End other, int length) {
            ByteBuf read = other.socket.readSlice(Math.min(length, other.socket.readableBytes()));
            while (read.isReadable()) {
                received.writeBytes(ByteBufUtil.getBytes(stream.receive(read)));
            }
        }

        void loseSocket() {
            socket.clear();
            stream.resume().forEach(socket::writeBytes);
        }
    }

    @Test
    void eachByteArrivesOnceAndInOrderWhereverSocketsEnd() {
        LongStream.range(0, 300).forEach(ResumableStreamTest::exchange);
    }

    private static void exchange(long seed) {
        Random random = new Random(seed);
        End one = new End();
        End other = new End();
        for (int step = 0; step < 300; step++) {
            End actor = random.nextBoolean() ? one : other;
            int choice = random.nextInt(20);
            if (choice == 0) {
                one.loseSocket();
                other.loseSocket();
            } else if (choice < 3) {
                actor.socket.writeBytes(actor.stream.acknowledge());
            } else if (choice < 9) {
                actor.send(random);
            } else {
                actor.receive(actor == one ? other : one, random.nextInt(120));
            }
        }
        other.receive(one, Integer.MAX_VALUE);
        other.socket.writeBytes(other.stream.acknowledge());
        one.receive(other, Integer.MAX_VALUE);
        assertThat(other.received.toByteArray()).as("seed " + seed).isEqualTo(one.sent.toByteArray());
        assertThat(one.received.toByteArray()).as("seed " + seed).isEqualTo(other.sent.toByteArray());
        assertThat(one.stream.unacknowledgedBytes()).isZero();
        assertThat(one.stream.resume()).as("frames after all acknowledgements").hasSize(1);
    }

    /** The stream has sent 10 bytes, and received none. */
    @ParameterizedTest
    @CsvSource({"1, 0, 5", "-1, 0, 5", "0, 0, -1", "0, 11, 0", "0, -1, 0"})
    void refusesGapsAndImpossibleAcknowledgements(long offset, long acknowledged, int length) {
        ResumableStream stream = new ResumableStream(1);
        assertThat(stream.send(new byte[10]).readableBytes()).isEqualTo(30);
        ByteBuf header =
                Unpooled.buffer().writeLong(offset).writeLong(acknowledged).writeInt(length);
        assertThatThrownBy(() -> stream.receive(header)).isInstanceOf(MalformedRecordException.class);
    }

    @Test
    void eachByteEndsTheSilence() {
        ResumableStream stream = new ResumableStream(1);
        for (int round = 0; round < 2; round++) {
            assertThat(stream.receive(Unpooled.wrappedBuffer(new byte[1])).isReadable())
                    .isFalse();
            for (int i = 0; i < ResumableStream.SILENT_HEARTBEATS_MAX; i++) {
                assertThat(stream.countSilence()).isFalse();
            }
        }
        assertThat(stream.countSilence()).isTrue();
    }
}
