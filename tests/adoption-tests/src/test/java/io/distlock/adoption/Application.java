package io.distlock.adoption;

import java.util.regex.Pattern;

/** An application in {@code src/test/applications}. */
enum Application {
    /** JPA and HikariCP. Its tests use the main configuration and a profile. */
    ORDER("order", "OrderApplication", "public void place(", "mybatis|druid"),

    /** MyBatis and Druid. The configuration of its tests hides the main one. */
    STOCK(
            "stock",
            "StockApplication",
            "public void recall(",
            "hibernate|jpa|persistence|spring-(boot-)?(data|orm)|feign");

    private final String service;
    private final String mainClass;
    private final String initiator;
    private final Pattern foreignJars;

    Application(String service, String mainClass, String initiator, String foreignJars) {
        this.service = service;
        this.mainClass = mainClass;
        this.initiator = initiator;
        this.foreignJars = Pattern.compile(foreignJars);
    }

    String service() {
        return service;
    }

    String mainClass() {
        return "com.example.%s.%s".formatted(service, mainClass);
    }

    /** The start of the declaration of the method that calls the other service. */
    String initiator() {
        return initiator;
    }

    /** Whether it depends on a jar of this module, which has the dependencies of both applications. */
    boolean uses(String jar) {
        return !foreignJars.matcher(jar).find();
    }
}
