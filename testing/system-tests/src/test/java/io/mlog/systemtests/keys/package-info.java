/** The linearizability of reads and conditional writes by key. */
@NullMarked
package io.mlog.systemtests.keys;

import org.jspecify.annotations.NullMarked;
