package io.mlog.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mlog.client.AdminClient;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.protocol.Bytes;
import io.mlog.services.Pages;
import io.mlog.services.text.JsonText;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Routes the requests of the pages. Answers are made on a few threads that exist only while
 * somebody asks; when too many wait, the browser is told to come again.
 */
public final class Console implements Pages {
    private static final Logger LOG = LoggerFactory.getLogger(Console.class);
    private static final int THREADS = 8;
    private static final int MAX_WAITING = 32;

    /** A QUESTION changes nothing, but is too long for a GET. */
    private enum Kind {
        READ,
        QUESTION,
        COMMAND
    }

    private record Route(Kind kind, BiFunction<Visit, Query, Object> action) {}

    private static final Map<String, Route> ROUTES =
            Map.ofEntries(
                    route("visitor", Kind.READ, ClusterViews::visitor),
                    route("overview", Kind.READ, (visit, _) -> visit.overview()),
                    route("brokers", Kind.READ, BrokerViews::brokers),
                    route("backup", Kind.READ, (visit, _) -> visit.admin().describeBackup()),
                    route("balance", Kind.READ, (visit, _) -> BrokerViews.balance(visit)),
                    route("settings", Kind.READ, BrokerViews::settings),
                    route("topics", Kind.READ, TopicViews::list),
                    route("topic", Kind.READ, TopicViews::one),
                    route("partitions", Kind.READ, TopicViews::partitions),
                    route("configs", Kind.READ, TopicViews::configs),
                    route("volume", Kind.READ, RecordViews::volume),
                    route("record", Kind.READ, RecordViews::one),
                    route("value", Kind.READ, RecordViews::value),
                    route("search", Kind.QUESTION, RecordViews::search),
                    route("follow", Kind.QUESTION, RecordViews::follow),
                    route("groups", Kind.READ, GroupViews::list),
                    route("group", Kind.READ, GroupViews::one),
                    route("plan", Kind.READ, GroupViews::plan),
                    route("registry", Kind.READ, (visit, _) -> SchemaViews.status(visit)),
                    route("schemas", Kind.READ, SchemaViews::list),
                    route("subject", Kind.READ, SchemaViews::subject),
                    route("schema", Kind.READ, SchemaViews::byId),
                    route("schema-diff", Kind.READ, SchemaViews::diff),
                    route("history", Kind.READ, Charts::read),
                    route("reassignments", Kind.READ, BrokerViews::reassignments),
                    route("transactions", Kind.READ, TransactionViews::list),
                    route("users", Kind.READ, SecurityViews::users),
                    route("acls", Kind.READ, SecurityViews::acls),
                    route("quotas", Kind.READ, SecurityViews::quotas),
                    route("check-access", Kind.READ, SecurityViews::check),
                    route("denials", Kind.READ, (visit, _) -> SecurityViews.denials(visit)),
                    route(
                            "certificates",
                            Kind.READ,
                            (visit, _) -> SecurityViews.certificates(visit)),
                    route("set-user", Kind.COMMAND, SecurityCommands::setUser),
                    route("delete-user", Kind.COMMAND, SecurityCommands::deleteUser),
                    route("add-acls", Kind.COMMAND, SecurityCommands::addAcls),
                    route("remove-acls", Kind.COMMAND, SecurityCommands::removeAcls),
                    route("change-quota", Kind.COMMAND, SecurityCommands::changeQuota),
                    route("abort-transaction", Kind.COMMAND, TransactionViews::abort),
                    route("change-setting", Kind.COMMAND, ClusterCommands::changeSetting),
                    route("reassign", Kind.COMMAND, ClusterCommands::reassign),
                    route(
                            "apply-balance",
                            Kind.COMMAND,
                            (visit, _) -> visit.admin().startBalance()),
                    route("decommission", Kind.COMMAND, ClusterCommands::decommission),
                    route("keep-broker", Kind.COMMAND, ClusterCommands::keepBroker),
                    route("delete-records", Kind.COMMAND, Commands::deleteRecords),
                    route("delete-group", Kind.COMMAND, Commands::deleteGroup),
                    route("create-topic", Kind.COMMAND, Commands::createTopic),
                    route("alter-topic", Kind.COMMAND, Commands::alterTopic),
                    route("delete-topic", Kind.COMMAND, Commands::deleteTopic),
                    route("write", Kind.COMMAND, Commands::write),
                    route("set-offsets", Kind.COMMAND, Commands::setOffsets));

    private final Visits visits;
    private final ThreadPoolExecutor threads =
            new ThreadPoolExecutor(
                    THREADS,
                    THREADS,
                    10,
                    TimeUnit.SECONDS,
                    new ArrayBlockingQueue<>(MAX_WAITING),
                    Thread.ofPlatform().daemon().name("mlog-console-", 0).factory());

    /** Connects when it is first asked. */
    public Console(Pages.Network network) {
        visits = new Visits(network);
        threads.allowCoreThreadTimeOut(true);
    }

    /** The paths that answer with data of the cluster. */
    public static Set<String> paths() {
        return ROUTES.keySet();
    }

    /** The paths that change something. */
    public static List<String> commandPaths() {
        return paths().stream()
                .filter(path -> Objects.requireNonNull(ROUTES.get(path)).kind == Kind.COMMAND)
                .toList();
    }

    @Override
    public CompletableFuture<Pages.Answer> answer(Pages.Request request) {
        try {
            return CompletableFuture.supplyAsync(() -> answerOrRefusal(request), threads);
        } catch (RejectedExecutionException full) {
            return CompletableFuture.completedFuture(
                    text(503, "the console is busy; try again in a moment"));
        }
    }

    @Override
    public CompletableFuture<Map<FindingKind, Integer>> countGroupFindings() {
        return CompletableFuture.supplyAsync(
                () -> {
                    try (AdminClient admin = visits.connectAsBroker()) {
                        return GroupFindingCounts.of(admin.inspect());
                    }
                },
                threads);
    }

    private Pages.Answer answerOrRefusal(Pages.Request request) {
        try {
            Route route = ROUTES.get(request.path());
            return route != null
                    ? serve(route, request)
                    : WebFiles.at(request.path())
                            .orElseGet(() -> text(404, "page not found: " + request.path()));
        } catch (MlogException refusal) {
            return text(status(refusal.code()), refusal.reason());
        } catch (RuntimeException bug) {
            LOG.error("console request failed", bug);
            return text(500, "internal error in the console; see the broker log for details");
        }
    }

    private Pages.Answer serve(Route route, Pages.Request request) {
        if (route.kind != Kind.READ && !request.post()) {
            return text(400, request.path() + " requires a POST request");
        }
        if (route.kind == Kind.COMMAND && !request.visitor().mayChange()) {
            return text(
                    403,
                    "the console is read-only; to allow changes, set console=full on the broker");
        }
        Object result =
                visits.with(
                        request.visitor(),
                        visit -> {
                            Object done = route.action.apply(visit, new Query(request));
                            if (route.kind == Kind.COMMAND) {
                                visit.forget();
                            }
                            return done;
                        });
        return result instanceof Bytes bytes
                ? new Pages.Answer(200, "application/octet-stream", bytes.asByteBuffer())
                : new Pages.Answer(200, "application/json", UTF_8.encode(JsonText.of(result)));
    }

    private static int status(ErrorCode code) {
        return switch (code) {
            case UNKNOWN_TOPIC_OR_PARTITION,
                    GROUP_ID_NOT_FOUND,
                    OFFSET_OUT_OF_RANGE,
                    RESOURCE_NOT_FOUND ->
                    404;
            case TOPIC_AUTHORIZATION_FAILED,
                    GROUP_AUTHORIZATION_FAILED,
                    TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
                    CLUSTER_AUTHORIZATION_FAILED ->
                    403;
            case BROKER_NOT_AVAILABLE -> 503;
            default -> code.retriable() ? 503 : 400;
        };
    }

    private static Pages.Answer text(int status, String sentence) {
        return new Pages.Answer(status, "text/plain; charset=utf-8", UTF_8.encode(sentence + "\n"));
    }

    private static Map.Entry<String, Route> route(
            String name, Kind kind, BiFunction<Visit, Query, Object> action) {
        return Map.entry("/api/" + name, new Route(kind, action));
    }

    @Override
    public void close() {
        threads.shutdownNow();
        visits.close();
    }
}
