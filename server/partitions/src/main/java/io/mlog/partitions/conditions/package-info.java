/** Decides the outcome of a batch whose records have conditions or IDs (decision 58). */
@NullMarked
package io.mlog.partitions.conditions;

import org.jspecify.annotations.NullMarked;
