/** The HTTP pipeline, and the pages for browsers and monitoring. May import Netty's HTTP codec. */
@NullMarked
package io.mlog.broker.http;

import org.jspecify.annotations.NullMarked;
