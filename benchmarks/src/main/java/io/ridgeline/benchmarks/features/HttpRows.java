package io.ridgeline.benchmarks.features;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLConnection;
import java.util.stream.Stream;

/// The rows for the HTTP API.
record HttpRows(Rows rows, Stores stores, int port) {
    private static final int BATCH_EVENTS = 100;

    void measure() throws Exception {
        Inputs inputs = stores.inputs();
        EventTable table = stores.table();
        int events = inputs.scaled(5_000);
        stores.fill("http", "", 1, events);
        String stream = inputs.prefix("http") + 0;
        String select = EventTable.SELECT_JSON + EventTable.OF_STREAM;
        rows.rates(
                "HTTP: read of a long stream",
                "SELECT as JSON",
                _ -> Rows.require(events, get("/v1/streams/" + stream)),
                _ -> table.query(select, row -> row.getString(1), stream),
                1);
        String batch = inputs.prefix("batch") + 0;
        rows.rates(
                "HTTP: append of 100 events",
                "a batch of INSERTs",
                _ ->
                        post(
                                port,
                                "/v1/events",
                                Shop.json(
                                        orders().map(order -> Shop.input(batch, order)).toList())),
                _ ->
                        table.batch(
                                EventTable.INSERT,
                                orders().map(order -> table.next(batch, order)).toList()),
                1);
    }

    private Stream<Shop.Ordered> orders() {
        return Stream.generate(stores.inputs()::order).limit(BATCH_EVENTS);
    }

    private int get(String path) throws IOException {
        URLConnection http = open(port, path);
        http.setRequestProperty("Accept", "application/x-ndjson");
        return countLines(http.getInputStream());
    }

    static void post(int port, String path, byte[] body) throws IOException {
        URLConnection http = open(port, path);
        http.setRequestProperty("Content-Type", "application/json");
        http.setDoOutput(true);
        http.getOutputStream().write(body);
        int _ = countLines(http.getInputStream());
    }

    private static URLConnection open(int port, String path) throws IOException {
        return URI.create("http://127.0.0.1:" + port + path).toURL().openConnection();
    }

    static int countLines(InputStream source) throws IOException {
        int lines = 0;
        byte[] buffer = new byte[65_536];
        try (source) {
            for (int count = source.read(buffer); count > 0; count = source.read(buffer)) {
                for (int i = 0; i < count; i++) {
                    lines += buffer[i] == '\n' ? 1 : 0;
                }
            }
        }
        return lines;
    }
}
