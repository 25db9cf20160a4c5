/**
 * A disk in memory, {@link io.mlog.storage.memory.MemoryFileStore}: for a broker that keeps nothing
 * after its process, and for tests and the simulation, which let it fail. Imports {@code
 * io.mlog.storage.file} only.
 */
@NullMarked
package io.mlog.storage.memory;

import org.jspecify.annotations.NullMarked;
