/** Network classes that both transports between nodes use. Imports model only. */
@NullMarked
package io.mlog.cluster.net;

import org.jspecify.annotations.NullMarked;
