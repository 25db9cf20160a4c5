package io.mlog.cluster.gossip;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.net.spi.InetAddressResolver;
import java.net.spi.InetAddressResolverProvider;
import java.util.stream.Stream;

/**
 * Lets gossip start on a machine whose own host name does not resolve. The gossip library looks
 * that name up to filter its seeds, of which it gets none here, and fails if the lookup fails. This
 * resolver returns the loopback address for that one lookup. Java finds it as a service.
 */
public final class LocalHostResolver extends InetAddressResolverProvider {
    @Override
    public String name() {
        return "mlog";
    }

    @Override
    public InetAddressResolver get(Configuration configuration) {
        InetAddressResolver system = configuration.builtinResolver();
        return new InetAddressResolver() {
            @Override
            public Stream<InetAddress> lookupByName(String host, LookupPolicy policy)
                    throws UnknownHostException {
                return isCalledByLibrary()
                        ? Stream.of(InetAddress.getLoopbackAddress())
                        : system.lookupByName(host, policy);
            }

            @Override
            public String lookupByAddress(byte[] address) throws UnknownHostException {
                return system.lookupByAddress(address);
            }
        };
    }

    /** The library makes no other lookup, because mlog provides its transport. */
    private static boolean isCalledByLibrary() {
        return StackWalker.getInstance()
                .walk(frames ->
                        frames.map(StackWalker.StackFrame::getClassName)
                                .dropWhile(name ->
                                        name.startsWith(LocalHostResolver.class.getName())
                                                || name.startsWith("java."))
                                .findFirst())
                .filter(caller -> caller.startsWith("io.scalecube."))
                .isPresent();
    }
}
