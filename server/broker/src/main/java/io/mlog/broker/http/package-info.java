/** The pages for browsers, load balancers and Prometheus. May import Netty's HTTP codec. */
@NullMarked
package io.mlog.broker.http;

import org.jspecify.annotations.NullMarked;
