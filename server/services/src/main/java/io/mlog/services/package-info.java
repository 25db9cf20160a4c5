/**
 * The services that a broker offers to the Kafka protocol, the JSON RPC and HTTP, as interfaces and
 * values in one subpackage for each subject. The broker implements them. This module uses no
 * sockets and no Kafka classes.
 */
@NullMarked
package io.mlog.services;

import org.jspecify.annotations.NullMarked;
