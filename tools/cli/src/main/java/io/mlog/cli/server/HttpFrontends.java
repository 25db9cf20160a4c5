package io.mlog.cli.server;

import io.mlog.admin.ClientPool;
import io.mlog.console.Console;
import io.mlog.rest.RestApi;
import io.mlog.services.http.Frontends;
import io.mlog.services.http.HttpRoutes;
import io.mlog.services.http.Pages;
import org.jspecify.annotations.Nullable;

/**
 * The console and the record routes of a broker, with their pool of clients. Guarded by its
 * monitor.
 */
final class HttpFrontends implements Frontends {
    private final ClientPool clients;
    private final Frontends.Context broker;
    private @Nullable Console console;
    private @Nullable RestApi records;

    HttpFrontends(Frontends.Context broker) {
        this.broker = broker;
        this.clients = new ClientPool(broker);
    }

    @Override
    public synchronized Pages console() {
        if (console == null) {
            console = new Console(clients, broker.workers());
        }
        return console;
    }

    @Override
    public synchronized HttpRoutes.Handler records() {
        if (records == null) {
            records = new RestApi(clients, broker.memory());
        }
        return records;
    }

    /** Closing waits for the event loops, which may need the monitor. */
    @Override
    public void close() {
        Console usedConsole;
        RestApi usedRecords;
        synchronized (this) {
            usedConsole = console;
            usedRecords = records;
        }
        if (usedRecords != null) {
            usedRecords.close();
        }
        if (usedConsole != null) {
            usedConsole.close();
        }
        clients.close();
    }
}
