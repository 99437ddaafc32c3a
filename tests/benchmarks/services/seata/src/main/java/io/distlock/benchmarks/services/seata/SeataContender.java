package io.distlock.benchmarks.services.seata;

import io.distlock.benchmarks.services.shop.Deployment;
import io.distlock.benchmarks.services.shop.LedgerController;
import io.distlock.benchmarks.services.shop.LoadServer;
import io.distlock.benchmarks.services.shop.TransactionalLedger;
import io.seata.common.util.NetUtil;
import io.seata.integration.tx.api.fence.DefaultCommonFenceHandler;
import java.lang.reflect.Field;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import javax.sql.DataSource;
import org.springframework.context.ApplicationContext;

/** The process of {@code seata_tcc} or {@code seata_at}. */
public final class SeataContender {

    private SeataContender() {}

    public static void main(String... arguments) {
        Deployment deployment = new Deployment(arguments);
        boolean at = deployment.contender().equals("seata_at");
        LoadServer.serve(deployment, () -> {
            useLoopbackAddress();
            return at ? startAt(deployment) : startTcc(deployment);
        });
    }

    private static ApplicationContext startAt(Deployment deployment) {
        List<String> properties = properties(deployment, true);
        for (String callee : Deployment.CALLEES) {
            deployment.start(
                    callee, properties, XidPropagation.class, LedgerController.class, TransactionalLedger.class);
        }
        return deployment.start("order", properties, XidPropagation.class, AtCheckout.class);
    }

    private static ApplicationContext startTcc(Deployment deployment) {
        List<String> properties = properties(deployment, false);
        ApplicationContext stock = deployment.start(
                "stock", properties, XidPropagation.class, LedgerController.class, TccLedger.Stock.class);
        ApplicationContext account = deployment.start(
                "account", properties, XidPropagation.class, LedgerController.class, TccLedger.Account.class);
        ApplicationContext order = deployment.start("order", properties, XidPropagation.class, TccCheckout.class);
        Map<String, DataSource> databases =
                Map.of("stock", stock.getBean(DataSource.class), "account", account.getBean(DataSource.class));
        DefaultCommonFenceHandler.get().setFenceHandler(new RoutingFence(databases));
        return order;
    }

    private static List<String> properties(Deployment deployment, boolean proxyDataSource) {
        return List.of(
                "seata.application-id=" + deployment.contender(),
                "seata.service.grouplist.default=" + deployment.seataAddress(),
                "seata.service.vgroup-mapping.default_tx_group=default",
                "seata.enable-auto-data-source-proxy=" + proxyDataSource,
                "spring.autoconfigure.exclude=io.seata.spring.boot.autoconfigure.SeataHttpAutoConfiguration");
    }

    /** With nothing but loopback, Seata would search for its address and log an error in every try. */
    private static void useLoopbackAddress() throws ReflectiveOperationException {
        Field address = NetUtil.class.getDeclaredField("LOCAL_ADDRESS");
        address.setAccessible(true);
        address.set(null, InetAddress.getLoopbackAddress());
    }
}
