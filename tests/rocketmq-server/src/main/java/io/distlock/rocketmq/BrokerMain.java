package io.distlock.rocketmq;

import org.apache.rocketmq.broker.BrokerController;
import org.apache.rocketmq.broker.BrokerStartup;
import org.apache.rocketmq.broker.ConfigContext;
import org.apache.rocketmq.common.MQVersion;
import org.apache.rocketmq.remoting.exception.RemotingException;
import org.apache.rocketmq.remoting.protocol.RemotingCommand;
import org.apache.rocketmq.remoting.protocol.body.ClusterInfo;

/**
 * Starts a broker, and reports success when the name server lists it. Its arguments are the configuration file and the address to advertise,
 * which can be that of a proxy.
 */
public final class BrokerMain {

    private BrokerMain() {}

    public static void main(String[] arguments) throws Exception {
        System.setProperty(RemotingCommand.REMOTING_VERSION_KEY, Integer.toString(MQVersion.CURRENT_VERSION));
        ConfigContext config = BrokerStartup.configFileToConfigContext(arguments[0]);
        config.getAuthConfig().setConfigName(config.getBrokerConfig().getBrokerName());
        config.getAuthConfig().setClusterName(config.getBrokerConfig().getBrokerClusterName());
        config.getAuthConfig().setAuthConfigPath(config.getMessageStoreConfig().getStorePathRootDir() + "/config");
        BrokerController broker =
                new BrokerController(
                        config.getBrokerConfig(),
                        config.getNettyServerConfig(),
                        config.getNettyClientConfig(),
                        config.getMessageStoreConfig(),
                        config.getAuthConfig()) {
                    @Override
                    public String getBrokerAddr() {
                        return arguments[1];
                    }
                };
        if (!broker.initialize()) {
            System.exit(1);
        }
        Runtime.getRuntime().addShutdownHook(new Thread(broker::shutdown));
        broker.start();
        while (!isRegistered(broker)) {
            Thread.sleep(100);
        }
        System.out.println("boot success");
    }

    /** A broker skips its first registration if it has not yet connected to the name server, and the next one is 10 s later. */
    private static boolean isRegistered(BrokerController broker) throws Exception {
        try {
            ClusterInfo cluster = broker.getBrokerOuterAPI().getBrokerClusterInfo();
            return cluster.getBrokerAddrTable()
                    .containsKey(broker.getBrokerConfig().getBrokerName());
        } catch (RemotingException e) {
            System.out.println("Waiting for the name server: " + e);
            return false;
        }
    }
}
