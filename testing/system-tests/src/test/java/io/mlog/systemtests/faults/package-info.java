/**
 * A cluster of real processes between which connections are cut, held up, delayed and reset, which
 * are killed, paused and wiped, and whose disks hang and run full: verbs for tests. Imported by the
 * tests of clusters.
 */
@org.jspecify.annotations.NullMarked
package io.mlog.systemtests.faults;
