/**
 * A cluster on one thread: real partitions, logs, fetchers and metadata decisions, with virtual
 * time, network, disks and clocks, and faults chosen by a seed. The invariants are checked after
 * every event. Imports the modules that it runs; no module imports it.
 */
@NullMarked
package io.mlog.simulation;

import org.jspecify.annotations.NullMarked;
