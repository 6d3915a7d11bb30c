/// The entry point of the simulator.
///
/// [SeedRunner] takes the plan of each seed from `plan`, and [Simulation] runs it on a
/// `SimCluster`. The nodes run the real engine; `time`, `network` and `disk` replace its
/// surroundings. Clients and faults act on the cluster, while `checker` compares everything that
/// nodes say with the contents of their disks. A failing plan is reduced by [Shrinker].
/// [MutantRunner] repeats all this with engines that break one rule.
@NullMarked
package io.ridgeline.simulation.runner;

import org.jspecify.annotations.NullMarked;
