package dev.baton.server.net.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that a second handshake is detected from a client's records, even if the bytes arrive in small fragments. */
class TlsRecordsTest {
    private static ByteBuf records(String types) {
        ByteBuf bytes = Unpooled.buffer();
        for (String type : types.trim().split(" ")) {
            int length = Integer.parseInt(type) * 13 % 300;
            bytes.writeByte(Integer.parseInt(type)).writeShort(0x0303).writeShort(length);
            // These payload bytes have the same value as the handshake record type, and must not be mistaken for one.
            for (int i = 0; i < length; i++) {
                bytes.writeByte(TlsRecords.HANDSHAKE);
            }
        }
        return bytes;
    }

    @ParameterizedTest
    @CsvSource({
        "TLS 1.2 with a certificate, 22 22 22 20 22 23 23 21, true",
        "TLS 1.2 resumed, 22 20 22 23, true",
        "TLS 1.3, 22 20 23 23, true",
        "TLS 1.3 with a second hello, 22 20 22 23 23, true",
        "another handshake, 22 22 20 22 23 22, false",
        "another handshake at once, 22 22 20 22 22, false",
        "empty records, 22 0 0 23, true"
    })
    void onlyAnotherHandshakeIsFound(String what, String types, boolean good) {
        for (int step : new int[] {1, 2, 7, 10_000}) {
            TlsRecords records = new TlsRecords();
            ByteBuf all = records(types);
            boolean accepted = true;
            while (accepted && all.isReadable()) {
                accepted = records.accept(all.readSlice(Math.min(step, all.readableBytes())));
            }
            assertThat(accepted).as(what + ", cut every " + step).isEqualTo(good);
        }
    }

    @Test
    void aClientHelloInAnUnfinishedRecordIsNotComplete() {
        TlsRecords records = new TlsRecords();

        records.accept(Unpooled.wrappedBuffer(new byte[] {22, 3, 1, 64, 0, 1, 0, 0, 0}));

        assertThat(records.hasClientHello()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"1, 1", "3, 1000", "1000, 1", "1000, 1000"})
    void aClientHelloIsCompleteOnlyWithItsLastByte(int recordBytes, int readBytes) {
        ByteBuf hello = Unpooled.buffer().writeByte(1).writeMedium(300).writeZero(300);
        ByteBuf all = Unpooled.buffer();
        while (hello.isReadable()) {
            int length = Math.min(recordBytes, hello.readableBytes());
            all.writeByte(TlsRecords.HANDSHAKE).writeShort(0x0303).writeShort(length);
            all.writeBytes(hello, length);
        }
        TlsRecords records = new TlsRecords();

        while (all.readableBytes() > 1) {
            records.accept(all.readSlice(Math.min(readBytes, all.readableBytes() - 1)));
            assertThat(records.hasClientHello()).isFalse();
        }
        records.accept(all);

        assertThat(records.hasClientHello()).isTrue();
    }
}
