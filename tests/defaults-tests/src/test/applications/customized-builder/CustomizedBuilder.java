package example;

import org.springframework.boot.http.client.autoconfigure.ClientHttpRequestFactoryBuilderCustomizer;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

@Configuration
class CustomizedBuilder {

    /** With any customizer, calls in a transaction use the application's HTTP library instead of the JDK's. */
    @Bean
    ClientHttpRequestFactoryBuilderCustomizer<?> requestFactoryCustomizer() {
        return builder -> builder;
    }
}
