package io.ridgeline.spi.tck;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.BindException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FreePortsTest {
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    @EnabledOnOs(OS.LINUX)
    void aPortStaysReservedWhileItsServerRestarts(int count) throws IOException {
        int first = FreePorts.tcp(count);
        assertThat(first + count).isLessThanOrEqualTo(32_768);

        for (int port = first; port < first + count; port++) {
            for (int start = 0; start < 2; start++) {
                assertReserved(new InetSocketAddress(LOOPBACK, port));
                new ServerSocket(port, 1, LOOPBACK).close();
            }
        }
    }

    private static void assertReserved(InetSocketAddress address) throws IOException {
        try (Socket rival = new Socket();
                Socket client = new Socket()) {
            assertThatThrownBy(() -> rival.bind(address)).isInstanceOf(BindException.class);
            assertThatThrownBy(() -> client.connect(address)).isInstanceOf(ConnectException.class);
        }
    }
}
