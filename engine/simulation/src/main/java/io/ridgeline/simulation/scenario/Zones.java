package io.ridgeline.simulation.scenario;

import io.ridgeline.simulation.cluster.SimNode;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/// Groups the nodes of a scenario into zones that are far apart.
final class Zones {
    private static final long MILLI = 1_000_000;

    private final ScenarioDriver driver;
    private final List<List<SimNode>> zones = new ArrayList<>();

    /// The first two zones are a round trip of 30 ms apart, and the others one of 80 ms.
    ///
    /// @param sizes the number of nodes in each zone, from node 0 on
    Zones(ScenarioDriver driver, int... sizes) {
        this.driver = driver;
        int first = 0;
        for (int size : sizes) {
            zones.add(IntStream.range(first, first + size).mapToObj(driver::node).toList());
            first += size;
        }
        heal();
    }

    int count() {
        return zones.size();
    }

    List<SimNode> get(int zone) {
        return zones.get(zone);
    }

    /// Lets the first zone coordinate.
    void preferFirst() {
        driver.cluster().prefer(zones.getFirst());
        driver.place(driver.cluster().nodes().toArray(SimNode[]::new));
    }

    /// Cuts the links between a zone and the others.
    void cutOff(int zone) {
        for (SimNode outside : driver.cluster().nodes()) {
            if (!get(zone).contains(outside)) {
                get(zone).forEach(inside -> driver.cutBoth(inside, outside));
            }
        }
    }

    /// Restores all links, with their distances, and starts the nodes that are down.
    void bringBack() {
        heal();
        driver.cluster().nodes().stream().filter(node -> !node.isUp()).forEach(driver::start);
    }

    private void heal() {
        driver.heal();
        for (int from = 0; from < count(); from++) {
            for (int to = 0; to < count(); to++) {
                long nanos = from == to ? 0 : (from + to == 1 ? 15 : 40) * MILLI;
                for (SimNode sender : get(from)) {
                    for (SimNode receiver : get(to)) {
                        driver.cluster().network().slow(sender.index(), receiver.index(), nanos);
                    }
                }
            }
        }
    }
}
