package io.ridgeline.axon4;

import static org.assertj.core.api.Assertions.assertThat;

import com.example.bank.Account;
import io.ridgeline.adapter.testing.TestCluster;
import io.ridgeline.client.Source;
import java.io.IOException;
import java.io.StringReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.axonframework.commandhandling.CommandBus;
import org.axonframework.commandhandling.SimpleCommandBus;
import org.axonframework.commandhandling.gateway.CommandGateway;
import org.axonframework.eventsourcing.NoSnapshotTriggerDefinition;
import org.axonframework.eventsourcing.SnapshotTriggerDefinition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.jdbc.DataSourceAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;

/// Starts an application with the properties in the README, and with all that Axon's starter
/// brings, including its connector for Axon Server.
@Tag("ci")
@Timeout(180)
class QuickStartIT {
    @EnableAutoConfiguration(exclude = DataSourceAutoConfiguration.class)
    @Import(Account.class)
    static class Application {
        @Bean
        SnapshotTriggerDefinition snapshotTrigger() {
            return NoSnapshotTriggerDefinition.INSTANCE;
        }
    }

    @Test
    void thePropertiesOfTheReadmeAreEnough() throws IOException, ClassNotFoundException {
        Class.forName("org.axonframework.axonserver.connector.AxonServerConfiguration");
        TestCluster cluster = TestCluster.ofSize(1);
        Matcher block =
                Pattern.compile("(?s)```properties\n(.*?)```")
                        .matcher(Files.readString(Path.of("README.md")));
        assertThat(block.find()).isTrue();
        Properties properties = new Properties();
        properties.load(
                new StringReader(block.group(1).replace("localhost:8080", cluster.servers())));
        String context = TestCluster.newContext();

        // Whatever the README says, Axon must not contact anything outside this test.
        try (ServerSocket noAxonServer = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                var application =
                        new SpringApplicationBuilder(Application.class)
                                .properties(properties)
                                .properties(
                                        "spring.config.name=none",
                                        "axon.update-check.disabled=true",
                                        "axon.axonserver.servers=127.0.0.1:"
                                                + noAxonServer.getLocalPort(),
                                        "ridgeline.axon.context=" + context)
                                .run()) {
            assertThat(application.getBean(CommandBus.class)).isInstanceOf(SimpleCommandBus.class);
            CommandGateway commands = application.getBean(CommandGateway.class);
            commands.sendAndWait(new Account.Deposit("ann", 100));
            assertThat(commands.<Long>sendAndWait(new Account.Withdraw("ann", 30))).isEqualTo(70);
        }
        assertThat(cluster.client().read(Source.key(context)).linearizable().stream()).hasSize(2);
    }
}
