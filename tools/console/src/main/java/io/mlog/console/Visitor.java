package io.mlog.console;

import io.mlog.admin.ClientPool;
import io.mlog.admin.GroupList;
import io.mlog.admin.why.GroupLag;
import io.mlog.client.AdminClient;
import io.mlog.protocol.Frame;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/** What the requests of one sender share: recent results and clients. Any thread. */
final class Visitor {
    final CachedResult<Visit.Look> look = new CachedResult<>();
    final CachedResult<ClusterViews.Overview> overview = new CachedResult<>();
    final CachedResult<GroupList<GroupLag>> lags = new CachedResult<>();

    private final ClientPool.Entry clients;
    private final Map<Integer, ConsoleMemory.Account> accountsByClient = new ConcurrentHashMap<>();

    Visitor(ClientPool.Entry clients) {
        this.clients = clients;
    }

    /** A client serves one request at a time, so that each response is charged to its request. */
    <T> T withClient(ConsoleMemory.Account account, Function<AdminClient, T> work) {
        int number = claimClient(account);
        try {
            return work.apply(
                    clients.client(
                            "console-" + number,
                            Frame.DEFAULT_MAX_BYTES,
                            bytes -> receive(number, bytes)));
        } finally {
            accountsByClient.remove(number);
        }
    }

    private int claimClient(ConsoleMemory.Account account) {
        int number = 0;
        while (accountsByClient.putIfAbsent(number, account) != null) {
            number++;
        }
        return number;
    }

    private void receive(int client, int responseBytes) {
        ConsoleMemory.Account account = accountsByClient.get(client);
        if (account == null) {
            throw Query.refusal("the response arrived after its request had ended");
        }
        account.receive(responseBytes);
    }
}
