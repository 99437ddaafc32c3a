package io.distlock.txn.autoconfigure.testcontext;

import io.distlock.txn.autoconfigure.ServiceList;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.env.PropertiesPropertySourceLoader;
import org.springframework.boot.env.PropertySourceLoader;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.core.io.Resource;
import org.springframework.core.io.support.ResourcePatternResolver;

/** Reads the configuration files that Spring Boot does not load, because the tests have a file of the same name. */
final class HiddenConfiguration {

    private static final Log logger = LogFactory.getLog(HiddenConfiguration.class);
    private static final Bindable<List<String>> NAMES = Bindable.listOf(String.class);

    private HiddenConfiguration() {}

    /** The services that such a file lists for all profiles, separated by commas; empty if none does. */
    static String services(ResourcePatternResolver resources) {
        return Stream.of("config/application.", "application.")
                .flatMap(name -> Stream.of("properties", "yml", "yaml").map(name::concat))
                .flatMap(file -> documents(resources, file))
                .filter(document -> !document.bind("spring.config.activate.on-profile", NAMES)
                        .isBound())
                .map(document -> String.join(
                        ",", document.bind(ServiceList.PROPERTY, NAMES).orElseGet(List::of)))
                .filter(services -> !services.isBlank())
                .findFirst()
                .orElse("");
    }

    private static Stream<Binder> documents(ResourcePatternResolver resources, String file) {
        PropertySourceLoader loader =
                file.endsWith(".properties") ? new PropertiesPropertySourceLoader() : new YamlPropertySourceLoader();
        try {
            Resource[] found = resources.getResources(ResourcePatternResolver.CLASSPATH_ALL_URL_PREFIX + file);
            return found.length < 2
                    ? Stream.empty()
                    : loader.load(file, found[1]).stream()
                            .flatMap(document -> Stream.ofNullable(ConfigurationPropertySource.from(document)))
                            .map(Binder::new);
        } catch (IOException | RuntimeException e) {
            // The test does not use this file, which may be a template that only the build completes.
            logger.debug("Cannot read the hidden " + file, e);
            return Stream.empty();
        }
    }
}
