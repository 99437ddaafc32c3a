package io.distlock.benchmarks.services.manual;

import io.distlock.benchmarks.services.shop.Checkout;
import io.distlock.benchmarks.services.shop.Deployment;
import io.distlock.benchmarks.services.shop.Tables;
import java.net.http.HttpClient;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import org.springframework.http.client.JdkClientHttpRequestFactory;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.support.TransactionOperations;
import org.springframework.web.client.RestClient;

/** An order whose row commits with the decision. Both services then get the outcome in parallel. Thread-safe. */
final class ManualCheckout implements Checkout {

    private final Tables tables;
    private final JdbcTemplate jdbc;
    private final TransactionOperations transactions;
    private final RestClient http;
    private final String stock;
    private final String account;
    private final Executor threads = Executors.newCachedThreadPool();

    ManualCheckout(
            Tables tables,
            JdbcTemplate jdbc,
            TransactionOperations transactions,
            RestClient.Builder builder,
            Deployment deployment) {
        HttpClient client =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        this.tables = tables;
        this.jdbc = jdbc;
        this.transactions = transactions;
        this.http =
                builder.requestFactory(new JdkClientHttpRequestFactory(client)).build();
        this.stock = deployment.url("stock");
        this.account = deployment.url("account");
    }

    @Override
    public void place(int sku, int customer, boolean rejected) {
        UUID ofStock = UUID.randomUUID();
        UUID ofAccount = UUID.randomUUID();
        transactions.executeWithoutResult(status -> {
            tables.insertOrder(sku, customer);
            post(stock + "/take?id={id}&amount=1&branch={branch}", sku, ofStock);
            post(account + "/take?id={id}&amount=10&branch={branch}", customer, ofAccount);
            if (rejected) {
                finish("/rollback?branch={branch}", ofStock, ofAccount);
                throw new IllegalStateException("Rejected on purpose");
            }
            jdbc.update("INSERT INTO decision VALUES (?, ?); COMMIT", ofStock, ofAccount);
        });
        finish("/commit?branch={branch}", ofStock, ofAccount);
    }

    private void finish(String command, UUID ofStock, UUID ofAccount) {
        CompletableFuture<Void> other = CompletableFuture.runAsync(() -> post(account + command, ofAccount), threads);
        post(stock + command, ofStock);
        other.join();
    }

    private void post(String uri, Object... variables) {
        http.post().uri(uri, variables).retrieve().toBodilessEntity();
    }
}
