/**
 * The registry's subjects, versions and settings, and their records in the topic. No I/O, threads
 * or clocks. Only the other packages of the registry import it.
 */
@NullMarked
package io.mlog.schemas.state;

import org.jspecify.annotations.NullMarked;
