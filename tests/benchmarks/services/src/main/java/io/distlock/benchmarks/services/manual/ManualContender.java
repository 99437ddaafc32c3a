package io.distlock.benchmarks.services.manual;

import io.distlock.benchmarks.services.shop.Deployment;
import io.distlock.benchmarks.services.shop.LoadServer;
import java.util.List;

/** The process of {@code manual_2pc}. */
public final class ManualContender {

    private ManualContender() {}

    public static void main(String... arguments) {
        Deployment deployment = new Deployment(arguments);
        List<String> disabled = List.of("distlock.txn.enabled=false");
        LoadServer.serve(deployment, () -> {
            for (String callee : Deployment.CALLEES) {
                deployment.start(callee, disabled, PreparingLedger.class);
            }
            return deployment.start("order", disabled, ManualCheckout.class);
        });
    }
}
