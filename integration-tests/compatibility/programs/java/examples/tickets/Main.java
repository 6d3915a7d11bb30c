package com.example.tickets;

import com.sun.net.httpserver.HttpServer;
import io.ridgeline.client.GroupStart;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.process.ProcessRunner;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.Executors;
import org.h2.jdbcx.JdbcConnectionPool;

/// Runs the service until it is stopped.
public final class Main {
    private Main() {}

    /// @param args the addresses of the nodes, the HTTP port, and the seconds in which to pay
    public static void main(String[] args) throws IOException, InterruptedException {
        if (args.length != 3 || !args[1].matches("[0-9]{1,5}") || !args[2].matches("[0-9]{1,9}")) {
            System.err.println("expected the addresses of the nodes, an HTTP port, and the seconds in which to pay");
            System.exit(2);
        }
        RidgelineClient client = RidgelineClient.connect(args[0]);
        BoxOffice office = new BoxOffice(client);
        Tickets tickets = new Tickets(client, JdbcConnectionPool.create("jdbc:h2:mem:tickets;DB_CLOSE_DELAY=-1;DB_CLOSE_ON_EXIT=FALSE", "", ""));
        Duration timeout = Duration.ofSeconds(Long.parseLong(args[2]));
        // By default, a new process begins at the end of the log. If no node is up yet, that could be after the first bookings.
        ProcessRunner<Checkout, Checkout.Event> checkouts = ProcessRunner.builder(client, Checkout.process(office, timeout)).from(GroupStart.START).build().start();

        HttpServer http = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), Integer.parseInt(args[1])), 0);
        http.createContext("/", new Api(office, tickets));
        http.setExecutor(Executors.newFixedThreadPool(8));
        http.start();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            http.stop(0);
            checkouts.close();
            tickets.close();
            client.close();
        }));
        System.out.println("listening on port " + http.getAddress().getPort());
        Thread.currentThread().join();
    }
}
