package io.distlock.txn.autoconfigure.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.devservers.FreePorts;
import io.distlock.diagnostics.catalog.CallProblem;
import io.distlock.txn.Transaction;
import io.distlock.txn.TransactionCoordinator;
import io.distlock.txn.TransactionOptions;
import io.distlock.txn.autoconfigure.DistributedTransactionAutoConfiguration;
import io.distlock.txn.autoconfigure.TransactionConfigurationException;
import io.distlock.txn.autoconfigure.TransactionEngines;
import io.distlock.txn.autoconfigure.advice.DistributedTransactionAdviceAutoConfiguration;
import io.distlock.txn.autoconfigure.http.client.HttpBranchClientAutoConfiguration;
import io.distlock.txn.autoconfigure.http.reactive.HttpBranchWebFluxAutoConfiguration;
import io.distlock.txn.autoconfigure.http.servlet.HttpBranchServletAutoConfiguration;
import io.distlock.txn.autoconfigure.incoming.IncomingBranches;
import io.distlock.txn.spi.TransactionParticipant;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.boot.reactor.autoconfigure.ReactorAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.context.runner.ReactiveWebApplicationContextRunner;
import org.springframework.boot.test.context.runner.WebApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.boot.web.context.servlet.AnnotationConfigServletWebApplicationContext;
import org.springframework.boot.web.servlet.FilterRegistrationBean;
import org.springframework.context.ApplicationContext;
import org.springframework.mock.web.MockServletContext;

class HttpBranchAutoConfigurationTests {

    private static final AutoConfigurations CONFIGURATIONS = AutoConfigurations.of(
            ReactorAutoConfiguration.class,
            DistributedTransactionAutoConfiguration.class,
            DistributedTransactionAdviceAutoConfiguration.class,
            HttpBranchAutoConfiguration.class,
            HttpBranchClientAutoConfiguration.class,
            HttpBranchServletAutoConfiguration.class,
            HttpBranchWebFluxAutoConfiguration.class);

    private static final String[] ENABLED = {
        "distlock.txn.log.type=memory",
        "distlock.txn.log.memory.allowed=true",
        "spring.application.name=shop",
        "distlock.txn.http.enabled=true",
        "distlock.txn.http.secret=" + Pod.SECRET
    };

    private final ApplicationContextRunner runner =
            new ApplicationContextRunner().withConfiguration(CONFIGURATIONS).withPropertyValues(ENABLED);

    @Test
    void nothingIsThereUnlessItIsSwitchedOn() {
        new WebApplicationContextRunner()
                .withConfiguration(CONFIGURATIONS)
                .withPropertyValues("distlock.txn.log.type=memory", "distlock.txn.log.memory.allowed=true")
                .run(context -> assertThat(context)
                        .hasSingleBean(TransactionEngines.class)
                        .doesNotHaveBean(BranchCaller.class)
                        .doesNotHaveBean(IncomingBranches.class)
                        .doesNotHaveBean("httpBranchRestClientCustomizer")
                        .doesNotHaveBean(FilterRegistrationBean.class));
    }

    @Test
    void unlistedTargetWithoutTheDashesOfAListedNameIsReported() {
        ApplicationContextRunner misspelled = runner.withPropertyValues(
                "distlock.diagnostics.reject=calls.misspelled-target",
                "distlock.txn.http.targets.stockservice.url=http://127.0.0.1:" + FreePorts.next());

        misspelled
                .withPropertyValues("distlock.txn.http.services=stock-service")
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasStackTraceContaining("targets.stockservice")
                        .hasStackTraceContaining("'stock-service'")
                        .hasStackTraceContaining(CallProblem.MISSPELLED_TARGET.tag()));
        misspelled.withPropertyValues("distlock.txn.http.services=StockService").run(context -> assertThat(context)
                .hasNotFailed());
    }

    @Test
    void numericSwitchEnablesClientsAndFilter() {
        new WebApplicationContextRunner()
                .withConfiguration(CONFIGURATIONS)
                .withPropertyValues(ENABLED)
                .withPropertyValues("distlock.txn.http.enabled=1")
                .run(context -> assertThat(context)
                        .hasBean("httpBranchRestClientCustomizer")
                        .hasBean("httpBranchFilter"));
    }

    @Test
    void targetsThatAreWarnedOfAreThoseOfOtherHostsWithoutTls() {
        runner.withPropertyValues(
                        "distlock.txn.http.targets.stock.url=http://stock:8080",
                        "distlock.txn.http.targets.billing.url=https://billing",
                        "distlock.txn.http.targets.test.url=http://localhost:8080")
                .run(context -> assertThat(context.getBean(HttpBranchSettings.class)
                                .targets()
                                .all())
                        .filteredOn(HttpTarget::isOpenToTheNetwork)
                        .extracting(HttpTarget::name)
                        .containsExactly("stock"));
    }

    @Test
    void filterComesBeforeSpringSecurity() {
        new WebApplicationContextRunner()
                .withConfiguration(CONFIGURATIONS)
                .withPropertyValues(ENABLED)
                .run(context -> assertThat(
                                context.getBean(FilterRegistrationBean.class).getOrder())
                        .isEqualTo(-200));
    }

    @ParameterizedTest
    @CsvSource({
        "jetty/12.1.13, local.server.port=8080, true",
        "jetty/12.1.13, local.server.port=8080 spring.threads.virtual.enabled=true, true",
        "jetty/12.1.13, local.server.port=8080 server.jetty.threads.max=1000, false",
        "jetty/12.1.13, deployed-as=war, false",
        "Apache Tomcat/11.0.27, local.server.port=8080, false"
    })
    @ExtendWith(OutputCaptureExtension.class)
    void embeddedJettyWarnsUntilItsThreadLimitIsSet(
            String server, String properties, boolean warns, CapturedOutput output) {
        new WebApplicationContextRunner(() -> {
                    var context = new AnnotationConfigServletWebApplicationContext();
                    context.setServletContext(new MockServletContext() {
                        @Override
                        public String getServerInfo() {
                            return server;
                        }
                    });
                    return context;
                })
                .withConfiguration(CONFIGURATIONS)
                .withPropertyValues(ENABLED)
                .withPropertyValues(properties.split(" ", -1))
                .run(context -> context.publishEvent(
                        new ApplicationReadyEvent(new SpringApplication(), new String[0], context, null)));

        assertThat(output.getAll().contains(CallProblem.JETTY_THREADS.tag())).isEqualTo(warns);
    }

    @Test
    void webFluxHasItsOwnFilter() {
        new ReactiveWebApplicationContextRunner()
                .withConfiguration(CONFIGURATIONS)
                .withPropertyValues(ENABLED)
                .run(context ->
                        assertThat(context).hasBean("httpBranchWebFilter").doesNotHaveBean("httpBranchFilter"));
    }

    @Test
    void targetsAreParticipants() {
        runner.withPropertyValues(
                        "distlock.txn.http.targets.stock.url=https://stock.example/api/",
                        "distlock.txn.http.targets.payment.connect-timeout=1s")
                .run(context -> assertThat(context.getBean(TransactionEngines.class)
                                .engine("")
                                .participants())
                        .extracting(TransactionParticipant::name)
                        .containsExactlyInAnyOrder("http:stock", "http:payment"));
    }

    @ParameterizedTest
    @CsvSource({
        "https://stock.example/api, true",
        "https://stock.example/api/items?q=1, true",
        "https://STOCK.example:443/api/items, true",
        "https://stock.example/apis, false",
        "https://stock.example/, false",
        "https://stock.example/api/../admin, false",
        "https://stock.example/api/%2e%2e/admin, false",
        "http://stock.example/api, false",
        "https://stock.example:8443/api, false",
        "https://stock.example.evil/api, false",
        "https://stock.example@evil/api, false",
        "https://evil/https://stock.example/api, false"
    })
    void onlyRequestsBelowTheAddressBelongToATarget(String uri, boolean belongs) {
        runner.withPropertyValues("distlock.txn.http.targets.stock.url=https://stock.example/api/")
                .run(context -> assertThat(context.getBean(HttpBranchSettings.class)
                                .targets()
                                .of(URI.create(uri)))
                        .matches(found -> found.isPresent() == belongs));
    }

    @Test
    void nameOfATargetIsItsHostUnlessAnAddressIsGiven() {
        runner.withPropertyValues("distlock.txn.http.targets.stock.read-timeout=3s")
                .run(context -> assertThat(context.getBean(HttpBranchSettings.class)
                                .targets()
                                .of(URI.create("http://stock/items")))
                        .isPresent());
    }

    @Test
    void secretsCanBeChangedOneAfterTheOther() {
        String stock = "http://127.0.0.1:" + FreePorts.next();
        String payment = "http://127.0.0.1:" + FreePorts.next();

        runner.withPropertyValues(
                        "distlock.txn.shutdown-timeout=10ms",
                        "distlock.txn.http.secret=",
                        "distlock.txn.http.keys.old=" + Pod.SECRET,
                        "distlock.txn.http.keys.new=base64:MDEyMzQ1Njc4OWFiY2RlZjAxMjM0NTY3ODlhYmNkZWY=",
                        "distlock.txn.http.signing-key=new",
                        "distlock.txn.http.targets.stock.key-id=old",
                        "distlock.txn.http.targets.stock.url=" + stock,
                        "distlock.txn.http.targets.payment.url=" + payment)
                .run(context -> {
                    assertThat(context.getBean(HttpBranchSettings.class).keys())
                            .asString()
                            .contains("current=new")
                            .doesNotContain("0123456789");
                    assertThat(header(context, stock)).contains(";k=old;");
                    assertThat(header(context, payment)).contains(";k=new;");
                });
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    distlock.txn.http.secret=|no secret is set
                    distlock.txn.http.secret=short|at least 32
                    distlock.txn.http.secret=base64:!!|not Base64
                    distlock.txn.http.keys.a=0123456789abcdef0123456789abcdef|Both
                    distlock.txn.http.signing-key=other|does not exist
                    distlock.txn.http.targets.stock.key-id=other|does not exist
                    distlock.txn.http.service=no name|distlock.txn.http.service is 'no name'
                    spring.application.name=订单|spring.application.name is '订单', but a service name has at most 48 ASCII
                    distlock.txn.http.validity=1h|Validity
                    distlock.txn.http.remembered-calls=0|remember
                    distlock.txn.http.server.threads=0|server.threads
                    distlock.txn.http.server.max-response-size=3GB|max-response-size
                    distlock.txn.http.targets.stock.url=stock:8080|neither http
                    distlock.txn.http.targets.stock.url=http://user@stock|a user
                    distlock.txn.http.targets.stock.url=http://sto_ck|no host
                    distlock.txn.http.targets.stock.url=http://stock/?a=b|a query
                    distlock.txn.http.targets.stock.read-timeout=0s|read-timeout
                    distlock.txn.http.targets.stock.ssl-bundle=own|no such SSL bundle
                    """)
    void wrongSettingsFailTheStartAndSayWhatToDo(String property, String message) {
        runner.withPropertyValues(property).run(context -> assertThat(context)
                .getFailure()
                .rootCause()
                .isInstanceOf(TransactionConfigurationException.class)
                .hasMessageContaining(message)
                .satisfies(failure -> assertThat(((TransactionConfigurationException) failure).action())
                        .isNotBlank()));
    }

    private static String header(ApplicationContext context, String address) {
        Transaction transaction = context.getBean(TransactionCoordinator.class).begin(TransactionOptions.of("order"));
        BranchCall call = context.getBean(BranchCaller.class)
                .open(
                        new OutgoingRequest("POST", URI.create(address), Optional.empty()),
                        Optional.of(CallOrigin.of(transaction)))
                .orElseThrow();
        call.responded(404, List.of(), List.of());
        return call.context();
    }

    @Test
    void serviceNeedsAName() {
        runner.withPropertyValues("spring.application.name=").run(context -> assertThat(context)
                .getFailure()
                .rootCause()
                .isInstanceOf(TransactionConfigurationException.class)
                .hasMessageContaining("no name"));
    }
}
