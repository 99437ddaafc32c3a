package io.distlock.benchmarks.features;

import io.distlock.benchmarks.application.Applications;
import io.distlock.benchmarks.application.Stock;
import io.distlock.benchmarks.measure.Measurement;
import io.distlock.devservers.FreePorts;
import io.distlock.devservers.PostgresNode;
import io.distlock.txn.DistributedTransaction;
import io.distlock.txn.Idempotent;
import io.distlock.txn.tcc.Cancel;
import io.distlock.txn.tcc.Confirm;
import io.distlock.txn.tcc.TccParticipant;
import io.distlock.txn.tcc.Try;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.UUID;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.client.RestClient;
import tools.jackson.databind.json.JsonMapper;

/**
 * Distributed transactions, TCC and {@code @Idempotent} on PostgreSQL. The peer is the same application without distlock, in which only
 * {@code @Transactional} has an effect.
 */
final class TransactionRows {

    private static final String TRANSACTIONAL = "`@Transactional`";
    private static final String DIGEST = "An insert with a digest";

    record Line(String sku, int pieces, String note) {}

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @Import({Sales.class, Reservations.class, Steps.class})
    static class Application {}

    static class Sales {

        private final JdbcTemplate jdbc;
        private final JsonMapper json = new JsonMapper();

        Sales(JdbcTemplate jdbc) {
            this.jdbc = jdbc;
        }

        @Transactional
        public void local(int statements) {
            sell(statements);
        }

        @DistributedTransaction
        public void distributed(int statements) {
            sell(statements);
        }

        @DistributedTransaction
        @Transactional
        public void both(int statements) {
            sell(statements);
        }

        @DistributedTransaction
        @Transactional
        public void around(Runnable work) {
            work.run();
        }

        @DistributedTransaction
        public void steps(Runnable work) {
            work.run();
        }

        @Idempotent(name = "order", key = "#request")
        @Transactional
        public int idempotent(String request, List<Line> lines) {
            sell(1);
            return lines.size();
        }

        /** The hand-written minimum of {@link #idempotent}. */
        @Transactional
        public int recorded(String request, List<Line> lines) throws NoSuchAlgorithmException {
            String digest = HexFormat.of()
                    .formatHex(MessageDigest.getInstance("SHA-256").digest(json.writeValueAsBytes(lines)));
            if (jdbc.update(
                            "INSERT INTO request VALUES (?, ?, ?) ON CONFLICT DO NOTHING",
                            request,
                            digest,
                            lines.size())
                    == 1) {
                sell(1);
                return lines.size();
            }
            return Objects.requireNonNull(jdbc.queryForObject(
                    "SELECT result FROM request WHERE id = ? AND digest = ?", Integer.class, request, digest));
        }

        private void sell(int statements) {
            for (int id = 0; id < statements; id++) {
                jdbc.update(Items.SELL, id);
            }
        }
    }

    /** Each phase counts as a sale. The peer calls them directly, each in a local transaction. */
    @TccParticipant("reservations")
    static class Reservations {

        private final JdbcTemplate jdbc;

        Reservations(JdbcTemplate jdbc) {
            this.jdbc = jdbc;
        }

        @Try
        public void reserve(int id) {
            jdbc.update(Items.SELL, id);
        }

        @Confirm
        public void confirm(int id) {
            jdbc.update(Items.SELL, id);
        }

        @Cancel
        public void cancel(int id) {
            jdbc.update("UPDATE item SET sold = sold - 1 WHERE id = ?", id);
        }
    }

    @TccParticipant("steps")
    static class Steps {

        private final JdbcTemplate jdbc;

        Steps(JdbcTemplate jdbc) {
            this.jdbc = jdbc;
        }

        @Try(compensating = true)
        public void sell(int id) {
            jdbc.update(Items.SELL, id);
        }

        @Cancel
        public void refund(int id) {
            jdbc.update("UPDATE item SET sold = sold - 1 WHERE id = ?", id);
        }
    }

    /** One running application and its database. */
    private record Side(ConfigurableApplicationContext application, Items items) {

        Sales sales() {
            return application.getBean(Sales.class);
        }
    }

    private interface Statements {

        void run(Sales sales, int count);
    }

    private interface Request {

        int send(Sales sales, String id, List<Line> lines) throws Exception;
    }

    private final Resources resources;
    private final PostgresNode postgres;
    private final String secret = UUID.randomUUID().toString();
    private final int stockPort = FreePorts.next();
    private final Side ours;
    private final Side theirs;

    TransactionRows(Resources resources) {
        this.resources = resources;
        this.postgres = resources.postgres();
        this.ours = start(
                withDistlock(Application.class, "shop")
                        .properties(
                                "distlock.txn.idempotency.enabled=true",
                                "distlock.txn.http.targets.stock.url=http://127.0.0.1:" + stockPort),
                "ours",
                0);
        this.theirs = start(Applications.withoutDistlock(Application.class), "theirs", 0);
        theirs.items().jdbc().execute("CREATE TABLE request (id TEXT PRIMARY KEY, digest TEXT, result INT)");
    }

    static List<Row<TransactionRows>> rows() {
        String distributed = "`@DistributedTransaction`";
        return List.of(
                statements(distributed + ", 1 statement", 1, Sales::distributed).withTarget(0.75),
                statements(distributed + ", 1,000 statements", Items.ROWS, Sales::distributed)
                        .withTarget(0.7),
                statements(distributed + " and " + TRANSACTIONAL + ", 1,000 statements", Items.ROWS, Sales::both)
                        .withTarget(0.9),
                firstCall(1),
                firstCall(1000),
                replay(1),
                replay(1000).withTarget(0.5),
                tcc(2),
                tcc(20),
                Row.of(
                        "2 compensating steps",
                        "Local transactions",
                        group -> locally(group.theirs, 2, 1),
                        TransactionRows::compensatingSteps),
                Row.of(
                        "A statement and a call to another service",
                        "No distributed transaction",
                        group -> {
                            int port = FreePorts.next();
                            Side stock = group.start(Applications.withoutDistlock(Stock.class), "their_stock", port);
                            return calls(group.theirs, stock, port);
                        },
                        group -> calls(
                                group.ours,
                                group.start(group.withDistlock(Stock.class, "stock"), "our_stock", group.stockPort),
                                group.stockPort)));
    }

    private static Row<TransactionRows> statements(String title, int count, Statements method) {
        return Row.of(
                title,
                TRANSACTIONAL,
                group -> statements(group.theirs, count, Sales::local),
                group -> statements(group.ours, count, method));
    }

    private static Measurement statements(Side side, int count, Statements method) {
        Sales sales = side.sales();
        return side.items().selling(1, count, thread -> method.run(sales, count));
    }

    private static Row<TransactionRows> firstCall(int records) {
        return Row.of(
                String.format(Locale.ROOT, "`@Idempotent` first call, list of %,d", records),
                DIGEST,
                group -> firstCalls(group.theirs, records, Sales::recorded),
                group -> firstCalls(group.ours, records, Sales::idempotent));
    }

    private static Measurement firstCalls(Side side, int records, Request method) {
        Sales sales = side.sales();
        List<Line> lines = lines(records);
        return side.items()
                .selling(
                        1,
                        1,
                        thread -> Calls.expect(
                                records, method.send(sales, UUID.randomUUID().toString(), lines)));
    }

    private static Row<TransactionRows> replay(int records) {
        return Row.of(
                String.format(Locale.ROOT, "`@Idempotent` replay, list of %,d", records),
                DIGEST,
                group -> replays(group.theirs, records, Sales::recorded),
                group -> replays(group.ours, records, Sales::idempotent));
    }

    /** Only the first of all calls may sell. */
    private static Measurement replays(Side side, int records, Request method) {
        Sales sales = side.sales();
        List<Line> lines = lines(records);
        String id = UUID.randomUUID().toString();
        long before = side.items().sold();
        return new Calls(
                1,
                thread -> Calls.expect(records, method.send(sales, id, lines)),
                calls -> Calls.expect(before + 1, side.items().sold()));
    }

    private static List<Line> lines(int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> new Line("sku-" + i, i, "Please ring twice"))
                .toList();
    }

    private static Row<TransactionRows> tcc(int tries) {
        return Row.of(
                "TCC with %d tries".formatted(tries),
                "Local transactions",
                group -> locally(group.theirs, tries, 2),
                group -> steps(group.ours, tries, 2, group.ours.application().getBean(Reservations.class)::reserve));
    }

    private static Measurement locally(Side side, int steps, int phases) {
        Sales sales = side.sales();
        return side.items().selling(1, steps * phases, thread -> {
            for (int i = 0; i < steps * phases; i++) {
                sales.local(1);
            }
        });
    }

    private static Measurement steps(Side side, int count, int phases, IntConsumer step) {
        Sales sales = side.sales();
        return side.items()
                .selling(
                        1,
                        count * phases,
                        thread -> sales.steps(() -> IntStream.range(0, count).forEach(step)));
    }

    private static Measurement calls(Side shop, Side stock, int port) {
        Sales sales = shop.sales();
        JdbcTemplate jdbc = shop.application().getBean(JdbcTemplate.class);
        RestClient client = shop.application()
                .getBean(RestClient.Builder.class)
                .baseUrl("http://127.0.0.1:" + port)
                .build();
        return stock.items()
                .selling(
                        1,
                        1,
                        thread -> sales.around(() -> {
                            jdbc.update(Items.SELL, 0);
                            client.post().uri("/items/0").retrieve().toBodilessEntity();
                        }));
    }

    private Measurement compensatingSteps() {
        return steps(ours, 2, 1, ours.application().getBean(Steps.class)::sell);
    }

    private SpringApplicationBuilder withDistlock(Class<?> application, String name) {
        return Applications.of(application)
                .properties(
                        "spring.application.name=" + name,
                        "distlock.store=memory",
                        "distlock.txn.services=shop,stock",
                        "distlock.txn.secret=" + secret);
    }

    private Side start(SpringApplicationBuilder application, String database, int port) {
        Items items = Items.createIn(postgres, database);
        return new Side(
                resources.run(
                        application.web(WebApplicationType.SERVLET),
                        "spring.datasource.url=" + items.url(),
                        "server.port=" + port),
                items);
    }
}
