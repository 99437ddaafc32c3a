package io.distlock.benchmarks.services.distlock;

import io.distlock.benchmarks.services.shop.Deployment;
import io.distlock.benchmarks.services.shop.LedgerController;
import io.distlock.benchmarks.services.shop.LoadServer;
import io.distlock.benchmarks.services.shop.PlainCheckout;
import io.distlock.benchmarks.services.shop.PlainLedger;
import io.distlock.benchmarks.services.shop.TransactionalLedger;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.springframework.context.ApplicationContext;

/** The process of {@code baseline}, {@code distlock_tcc} or {@code distlock_xa}. */
public final class DistlockContender {

    private final Deployment deployment;
    private final boolean xa;
    private final boolean sharedLog = "shared".equals(System.getenv("LOG"));
    private final String secret = UUID.randomUUID().toString();

    private DistlockContender(Deployment deployment) {
        this.deployment = deployment;
        this.xa = deployment.contender().equals("distlock_xa");
    }

    public static void main(String... arguments) {
        Deployment deployment = new Deployment(arguments);
        DistlockContender contender = new DistlockContender(deployment);
        boolean baseline = deployment.contender().equals("baseline");
        LoadServer.serve(deployment, baseline ? contender::startBaseline : contender::startDistlock);
    }

    private ApplicationContext startBaseline() {
        List<String> disabled = List.of("distlock.txn.enabled=false");
        for (String callee : Deployment.CALLEES) {
            deployment.start(callee, disabled, LedgerController.class, PlainLedger.class);
        }
        return deployment.start("order", disabled, PlainCheckout.class);
    }

    private ApplicationContext startDistlock() {
        Class<?> ledger = xa ? TransactionalLedger.class : TccLedger.class;
        for (String callee : Deployment.CALLEES) {
            deployment.start(callee, properties(callee), LedgerController.class, ledger);
        }
        return deployment.start("order", properties("order"), DistlockCheckout.class);
    }

    private List<String> properties(String service) {
        List<String> properties = new ArrayList<>(List.of(
                "distlock.initialize-schema=always",
                "distlock.txn.services=" + String.join(",", Deployment.SERVICES),
                "distlock.txn.secret=" + secret));
        for (String target : Deployment.SERVICES) {
            properties.add("distlock.txn.http.targets.%s.url=%s".formatted(target, deployment.url(target)));
        }
        if (sharedLog) {
            properties.add("distlock.txn.log.scope=shared");
            // The order row commits with the decision, so the log is in the order database.
            if (!service.equals("order")) {
                properties.add("distlock.txn.log.jdbc.url=" + deployment.jdbcUrl("order"));
                properties.add("distlock.txn.log.jdbc.username=postgres");
            }
        }
        return properties;
    }
}
