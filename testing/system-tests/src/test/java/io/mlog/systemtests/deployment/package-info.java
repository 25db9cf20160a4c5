/** Brokers as containers and pods run them, on hosts with network namespaces of their own. */
@NullMarked
package io.mlog.systemtests.deployment;

import org.jspecify.annotations.NullMarked;
