/** How a coordinator loads and writes the partitions of its internal topic. */
@NullMarked
package io.mlog.services.coordinator;

import org.jspecify.annotations.NullMarked;
