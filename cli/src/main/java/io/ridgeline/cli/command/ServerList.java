package io.ridgeline.cli.command;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The addresses of servers, as people and other tools write them.
///
/// @param addresses `HOST:PORT`, separated by commas
/// @param tls whether a scheme asks for encryption
public record ServerList(String addresses, boolean tls) {
    private static final Pattern URL =
            Pattern.compile("(?i)(?:(?:http|grpc)(s?)://|dns:///)(.*?)/?");

    /// Reads addresses that commas or white space separate. The client checks them.
    static ServerList parse(String text) {
        List<String> addresses = new ArrayList<>();
        boolean tls = false;
        for (String each : text.split("[,\\s]+", -1)) {
            Matcher url = URL.matcher(each);
            if (url.matches()) {
                tls |= "s".equalsIgnoreCase(url.group(1));
                addresses.add(url.group(2));
            } else if (!each.isEmpty()) {
                addresses.add(each);
            }
        }
        return new ServerList(String.join(",", addresses), tls);
    }

    /// Returns the addresses. A record's generated `toString` takes milliseconds to link, and
    /// picocli calls this method for every value.
    @Override
    public String toString() {
        return addresses;
    }
}
