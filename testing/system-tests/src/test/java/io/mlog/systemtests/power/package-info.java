/**
 * What a cut of power leaves of a broker's disk, whenever it comes: the states are made from the
 * record of a {@link io.mlog.systemtests.faults.FaultyDisk}, and a broker is started on each.
 */
@org.jspecify.annotations.NullMarked
package io.mlog.systemtests.power;
