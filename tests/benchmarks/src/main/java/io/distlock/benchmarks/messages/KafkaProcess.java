package io.distlock.benchmarks.messages;

import io.distlock.devservers.WorkerEvent;
import java.io.IOException;
import java.io.OutputStream;
import kafka.Kafka;
import kafka.tools.StorageTool;

/** The main class of a broker that formats its storage, and ends with the process that has started it. */
final class KafkaProcess {

    private static final String CLUSTER_ID = "AAECAwQFBgcICQoLDA0ODw";

    private KafkaProcess() {}

    /** Takes the path of the broker's properties. */
    public static void main(String[] arguments) throws IOException {
        int status = StorageTool.execute(new String[] {"format", "-t", CLUSTER_ID, "-c", arguments[0]}, System.err);
        if (status == 0) {
            new Thread(() -> Kafka.main(arguments), "broker").start();
            WorkerEvent.tell(System.out, "ready");
            System.in.transferTo(OutputStream.nullOutputStream());
        }
        Runtime.getRuntime().halt(status);
    }
}
