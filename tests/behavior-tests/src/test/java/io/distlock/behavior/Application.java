package io.distlock.behavior;

import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/** An application of {@code adoption-tests}, with the additions in {@code src/test/applications}. */
enum Application {
    /** JPA, Flyway, OpenFeign and Redis locks. */
    ORDER("com.example.order.OrderApplication", "distlock-redis", "mybatis|druid"),
    /** MyBatis, RestTemplate and database locks. */
    STOCK(
            "com.example.stock.StockApplication",
            "distlock-jdbc",
            "hibernate|jpa|persistence|spring-(boot-)?(data|orm)|feign|flyway");

    private final String mainClass;
    private final String lockStarter;
    private final Pattern foreignJars;

    Application(String mainClass, String lockStarter, String foreignJars) {
        this.mainClass = mainClass;
        this.lockStarter = lockStarter;
        this.foreignJars = Pattern.compile(foreignJars);
    }

    /** The name of its service and its topic. */
    String id() {
        return name().toLowerCase(Locale.ROOT);
    }

    String mainClass() {
        return mainClass;
    }

    List<String> starters() {
        return List.of("txn-jdbc-spring-boot-starter", lockStarter + "-spring-boot-starter");
    }

    /** Whether it depends on a library of this module, which has the dependencies of both applications. */
    boolean uses(Path jar) {
        return !foreignJars.matcher(jar.getFileName().toString()).find();
    }

    Path jarIn(Path folder) {
        return folder.resolve(id() + ".jar");
    }
}
