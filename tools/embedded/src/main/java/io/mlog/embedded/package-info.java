/**
 * The brokers inside {@code mlog-test}: a cluster in memory, behind a class loader of its own, so
 * that only types of the JDK pass between it and the tests. Runs on Java 17 once it is packed.
 */
@NullMarked
package io.mlog.embedded;

import org.jspecify.annotations.NullMarked;
