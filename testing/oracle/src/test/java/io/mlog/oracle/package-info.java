/**
 * Kafka's own coordinator of transactions as the oracle of ours. The classes of this module in
 * Kafka's packages come first on the class path, and so stand in for the rest of its broker.
 */
@NullMarked
package io.mlog.oracle;

import org.jspecify.annotations.NullMarked;
