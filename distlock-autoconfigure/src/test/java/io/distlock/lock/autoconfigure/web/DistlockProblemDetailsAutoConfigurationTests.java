package io.distlock.lock.autoconfigure.web;

import static org.assertj.core.api.Assertions.assertThat;

import io.distlock.lock.InvalidLockKeyException;
import io.distlock.lock.LockLostException;
import io.distlock.lock.LockNotAcquiredException;
import io.distlock.lock.LockStoreException;
import io.distlock.lock.OptimisticConflictException;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ReactiveWebApplicationContextRunner;
import org.springframework.boot.test.context.runner.WebApplicationContextRunner;
import org.springframework.boot.webflux.autoconfigure.WebFluxAutoConfiguration;
import org.springframework.boot.webmvc.autoconfigure.DispatcherServletAutoConfiguration;
import org.springframework.boot.webmvc.autoconfigure.WebMvcAutoConfiguration;
import org.springframework.http.HttpStatus;
import org.springframework.http.MediaType;
import org.springframework.test.web.reactive.server.WebTestClient;
import org.springframework.test.web.servlet.assertj.MockMvcTester;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.bind.annotation.RestControllerAdvice;

@Tag("slow")
class DistlockProblemDetailsAutoConfigurationTests {

    private static final String SECRET = "stock:sku-1 is held by pod-7";

    private final WebApplicationContextRunner servlet = new WebApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    DispatcherServletAutoConfiguration.class,
                    WebMvcAutoConfiguration.class,
                    DistlockProblemDetailsAutoConfiguration.class))
            .withUserConfiguration(Shop.class)
            .withPropertyValues("spring.mvc.problemdetails.enabled=true");

    private final ReactiveWebApplicationContextRunner reactive = new ReactiveWebApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    WebFluxAutoConfiguration.class, DistlockProblemDetailsAutoConfiguration.class))
            .withUserConfiguration(Shop.class)
            .withPropertyValues("spring.webflux.problemdetails.enabled=true");

    @ParameterizedTest
    @CsvSource({"busy, 423,", "conflict, 409,", "lost, 409,", "away, 503, 5", "invalid, 400,", "wrapped, 423,"})
    void exceptionsHaveAStatusAndTellNothingElse(String what, int status, String retryAfter) {
        servlet.run(context -> assertThat(
                        MockMvcTester.from(context).get().uri("/" + what).exchange())
                .hasStatus(status)
                .hasContentType(MediaType.APPLICATION_PROBLEM_JSON)
                .satisfies(result -> {
                    assertThat(result.getResponse().getHeader("Retry-After")).isEqualTo(retryAfter);
                    assertThat(result.getResponse().getContentAsString())
                            .contains("\"detail\"")
                            .doesNotContain("sku-1", "pod-7");
                }));
    }

    @Test
    void exceptionsHaveAStatusInWebFluxToo() {
        reactive.run(context -> WebTestClient.bindToApplicationContext(context)
                .build()
                .get()
                .uri("/away")
                .exchange()
                .expectStatus()
                .isEqualTo(HttpStatus.SERVICE_UNAVAILABLE)
                .expectHeader()
                .valueEquals("Retry-After", "5")
                .expectHeader()
                .contentType(MediaType.APPLICATION_PROBLEM_JSON));
    }

    @Test
    void handlersOfTheApplicationWin() {
        servlet.withUserConfiguration(OwnHandler.class)
                .run(context -> assertThat(MockMvcTester.from(context).get().uri("/busy"))
                        .hasStatus(HttpStatus.NOT_ACCEPTABLE));
    }

    @Test
    void catchAllHandlerAloneDisclosesTheHolder() {
        servlet.withUserConfiguration(CatchAll.class)
                .run(context -> assertThat(MockMvcTester.from(context).get().uri("/busy"))
                        .hasStatus(HttpStatus.INTERNAL_SERVER_ERROR)
                        .hasBodyTextEqualTo(SECRET));
    }

    @ParameterizedTest
    @CsvSource({"busy, 423", "conflict, 409", "lost, 409", "away, 503", "invalid, 400", "wrapped, 423"})
    void recipePrecedesACatchAllHandler(String what, int status) {
        servlet.withUserConfiguration(CatchAll.class, LockErrors.class)
                .run(context -> assertThat(MockMvcTester.from(context).get().uri("/" + what))
                        .hasStatus(status)
                        .bodyText()
                        .doesNotContain("sku-1", "pod-7"));
        reactive.withUserConfiguration(CatchAll.class, LockErrors.class)
                .run(context -> WebTestClient.bindToApplicationContext(context)
                        .build()
                        .get()
                        .uri("/" + what)
                        .exchange()
                        .expectStatus()
                        .isEqualTo(status));
    }

    @Test
    void statusOfAnExceptionOfTheApplicationWins() {
        servlet.run(context ->
                assertThat(MockMvcTester.from(context).get().uri("/sold")).hasStatus(HttpStatus.GONE));
    }

    @Test
    void nothingChangesWithoutProblemDetails() {
        servlet.withPropertyValues("spring.mvc.problemdetails.enabled=false")
                .run(context -> assertThat(context).doesNotHaveBean(LockExceptionHandler.class));
    }

    @RestController
    static class Shop {

        @GetMapping("/{what}")
        String buy(@PathVariable("what") String what) {
            throw switch (what) {
                case "busy" -> new LockNotAcquiredException(SECRET);
                case "conflict" -> new OptimisticConflictException(SECRET);
                case "lost" -> new LockLostException(SECRET);
                case "away" -> new LockStoreException(SECRET);
                case "invalid" -> new InvalidLockKeyException(SECRET);
                case "wrapped" -> new CompletionException(new LockNotAcquiredException(SECRET));
                default -> new SoldException(new LockNotAcquiredException(SECRET));
            };
        }
    }

    @ResponseStatus(HttpStatus.GONE)
    static class SoldException extends RuntimeException {

        private static final long serialVersionUID = 1L;

        SoldException(Throwable cause) {
            super(cause);
        }
    }

    @RestControllerAdvice
    static class CatchAll {

        @ExceptionHandler
        @ResponseStatus(HttpStatus.INTERNAL_SERVER_ERROR)
        String any(Exception failure) {
            return String.valueOf(failure.getMessage());
        }
    }

    @RestControllerAdvice
    static class OwnHandler {

        @ExceptionHandler
        @ResponseStatus(HttpStatus.NOT_ACCEPTABLE)
        String any(Exception failure) {
            return "own";
        }
    }
}
