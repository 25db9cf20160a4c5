/**
 * The brokers inside {@code mlog-test}: a cluster in memory, behind a class loader of its own, so
 * that only types of the JDK pass between it and the tests.
 */
@NullMarked
package io.mlog.embedded;

import org.jspecify.annotations.NullMarked;
