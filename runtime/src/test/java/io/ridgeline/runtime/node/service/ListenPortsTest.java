package io.ridgeline.runtime.node.service;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

class ListenPortsTest {
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
    private static final String HOST = LOOPBACK.getHostAddress();

    @Test
    @EnabledOnOs(OS.LINUX)
    void aChosenPortStaysTakenButAServerCanListenOnIt() throws IOException {
        int port = ListenPorts.reserve(HOST, 0, "--port");

        try (Socket other = new Socket()) {
            assertThatThrownBy(() -> other.bind(new InetSocketAddress(LOOPBACK, port)))
                    .isInstanceOf(BindException.class);
        }
        try (ServerSocket _ = new ServerSocket(port, 1, LOOPBACK)) {
            assertThatThrownBy(() -> ListenPorts.check(HOST, port, "--port"))
                    .hasMessageContainingAll(HOST + ":" + port, "check --host and --port");
        }
    }
}
