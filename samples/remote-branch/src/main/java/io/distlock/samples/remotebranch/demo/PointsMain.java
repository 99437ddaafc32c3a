package io.distlock.samples.remotebranch.demo;

import io.distlock.samples.remotebranch.PointsService;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import org.postgresql.ds.PGSimpleDataSource;

/** The points service as the demo starts it: prints its port, reads the shop's URL, and ends with its input. */
final class PointsMain {

    private PointsMain() {}

    public static void main(String[] port) throws Exception {
        PGSimpleDataSource database = new PGSimpleDataSource();
        database.setUrl(required("POINTS_DATABASE"));
        database.setUser(required("POINTS_DATABASE_USER"));
        database.setPassword(System.getenv("POINTS_DATABASE_PASSWORD"));
        List<String> secrets = List.of(required("DISTLOCK_SECRET"));
        PointsService service = new PointsService(Integer.parseInt(port[0]), database, secrets);
        System.out.println(service.port());
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        input.lines().forEach(shop -> {
            service.addInitiator("shop", URI.create(shop));
            System.out.println("ready");
        });
        System.exit(0);
    }

    private static String required(String name) {
        return Objects.requireNonNull(System.getenv(name), name);
    }
}
