package io.mlog.cluster.gossip;

import io.mlog.cluster.gossip.wire.BootIdentity;
import io.mlog.core.membership.Member;
import io.mlog.core.membership.MemberTable;
import io.mlog.core.membership.MembershipEvent;
import io.mlog.core.membership.MembershipEvent.Suspected;
import io.mlog.model.HostPort;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The table of members, with the thread that owns it and calls the listener. News from the library
 * wait in a bounded queue; when that is full the library waits, so that a blocking listener slows
 * gossip down instead of filling the memory. Views are read by any thread.
 */
final class MemberRegistry implements AutoCloseable {
    private static final int MAX_WAITING = 1_000;
    private static final long END_MS = 2_000;
    private static final Logger LOG = LoggerFactory.getLogger(MemberRegistry.class);

    /**
     * The known members at one moment.
     *
     * @param boots ids of all boots except this one, including those that do not count
     */
    record View(List<Member> members, List<Member> rivals, Set<String> boots) {
        View {
            members = List.copyOf(members);
            rivals = List.copyOf(rivals);
            boots = Set.copyOf(boots);
        }
    }

    private final MemberTable table;
    private final Set<String> boots = new HashSet<>();
    private final Consumer<MembershipEvent> listener;
    private final ThreadPoolExecutor owner;
    private volatile View view;

    MemberRegistry(Member self, Consumer<MembershipEvent> listener) {
        this.table = new MemberTable(self);
        this.listener = listener;
        this.view = new View(table.members(), table.rivals(), boots);
        this.owner =
                new ThreadPoolExecutor(
                        1,
                        1,
                        0,
                        TimeUnit.SECONDS,
                        new ArrayBlockingQueue<>(MAX_WAITING),
                        Thread.ofPlatform().daemon().name("mlog-gossip-events").factory(),
                        MemberRegistry::waitForRoom);
    }

    View view() {
        return view;
    }

    /** Replaces the description of this node. */
    void describeSelf(Member self) {
        owner.execute(() -> tell(table.describeSelf(self)));
    }

    /** A boot is present and has described itself. */
    void present(BootIdentity boot, byte[] tags) {
        owner.execute(() -> {
            try {
                Member member = TagsCodec.decode(boot, tags);
                boots.add(boot.id());
                tell(table.present(member).stream().toList());
            } catch (IOException e) {
                LOG.warn(
                        "ignoring gossip from {} at {}: {}",
                        boot.id(),
                        boot.address(),
                        e.getMessage());
            }
        });
    }

    /** A boot said goodbye. */
    void left(BootIdentity boot) {
        owner.execute(() -> {
            boots.remove(boot.id());
            tell(table.left(boot.nodeId(), boot.bootEpoch()).stream().toList());
        });
    }

    /** A boot is gone. */
    void gone(BootIdentity boot) {
        owner.execute(() -> {
            boots.remove(boot.id());
            tell(table.gone(boot.nodeId(), boot.bootEpoch()).stream().toList());
        });
    }

    /** The connection to that address broke. */
    void broken(HostPort address) {
        owner.execute(
                () -> tell(table.at(address).stream().map(MemberRegistry::suspected).toList()));
    }

    /** Ends the thread; the listener is not called afterwards. */
    @Override
    public void close() {
        owner.shutdownNow();
        try {
            if (!owner.awaitTermination(END_MS, TimeUnit.MILLISECONDS)) {
                LOG.warn("a gossip listener did not return within {} ms", END_MS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static MembershipEvent suspected(Member member) {
        return new Suspected(member);
    }

    private void tell(List<MembershipEvent> events) {
        View before = view;
        view = new View(table.members(), table.rivals(), boots);
        view.rivals().stream()
                .filter(rival -> !before.rivals().contains(rival))
                .forEach(rival ->
                        LOG.warn(
                                "another process at {} also uses node id {}, with data directory id {}",
                                rival.gossipAddress(),
                                rival.nodeId(),
                                rival.directoryId()));
        for (MembershipEvent event : events) {
            try {
                listener.accept(event);
            } catch (RuntimeException e) {
                LOG.error(
                        "a gossip listener failed on news of node {}", event.member().nodeId(), e);
            }
        }
    }

    /** Waits for room in the queue, unless the registry was closed: then the news is dropped. */
    private static void waitForRoom(Runnable news, ThreadPoolExecutor owner) {
        if (owner.isShutdown()) {
            return;
        }
        try {
            owner.getQueue().put(news);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new RejectedExecutionException("interrupted", e);
        }
    }
}
