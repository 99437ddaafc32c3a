package io.distlock.txn.autoconfigure.idempotency;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.distlock.devservers.WorkerEvent;
import io.distlock.txn.autoconfigure.idempotency.InvoiceApplication.Response;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import reactor.core.publisher.Hooks;

/** Runs {@link InvoiceApplication} on the database of its argument. Each command is an ID, a path and a user, and reports {@code done}. */
public final class RequestWorker {

    private RequestWorker() {}

    public static void main(String[] arguments) {
        Hooks.enableAutomaticContextPropagation();
        InvoiceApplication.on(arguments[0]).run(context -> {
            String location = IdempotencyAutoConfiguration.class
                    .getProtectionDomain()
                    .getCodeSource()
                    .getLocation()
                    .getPath();
            WorkerEvent.tell(System.out, "ready", "id", "worker", "location", location);
            BufferedReader commands = new BufferedReader(new InputStreamReader(System.in, UTF_8));
            for (String line = commands.readLine(); line != null; line = commands.readLine()) {
                String[] words = line.split(" ", 3);
                Response response = InvoiceApplication.post(context, words[1], words[2]);
                WorkerEvent.tell(
                        System.out, "done", "id", words[0], "status", response.status(), "body", response.body());
            }
        });
        System.exit(0);
    }
}
