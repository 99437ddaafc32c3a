package io.distlock.devservers.demo;

import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.Ordered;
import org.springframework.core.env.Environment;

/** Prints a demo's introduction before its servers start, and makes its processes stop together and quietly. */
final class DemoStart implements ApplicationContextInitializer<ConfigurableApplicationContext>, Ordered {

    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    @Override
    public void initialize(ConfigurableApplicationContext context) {
        Environment environment = context.getEnvironment();
        Long parent = environment.getProperty(DemoProcess.PARENT, Long.class);
        if (parent != null) {
            DemoProcess.endWith(parent);
            DemoShutdown.silenceOnExit();
        }
        String introduction = environment.getProperty("demo.introduction", "");
        if (isEnabled(environment) && !introduction.isBlank()) {
            System.out.printf("%n%s%n", introduction.strip());
            DemoShutdown.silenceOnExit();
        }
    }

    static boolean isEnabled(Environment environment) {
        return environment.getProperty("demo.enabled", Boolean.class, true);
    }
}
